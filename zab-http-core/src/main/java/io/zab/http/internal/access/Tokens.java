package io.zab.http.internal.access;

import io.zab.embedded.internal.TypedText;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.embedded.internal.client.TokenText;
import io.zab.http.internal.http.Gate;
import io.zab.recipes.internal.node.gateway.Rights;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The tokens of one version of a token file. An invalid line grants nothing. Immutable. */
final class Tokens implements ClientPort.Tokens {
    private static final Pattern CLIENT_WORD =
            Pattern.compile("(?i)ns=(\\*|[a-z0-9._-]{1,64})|app=(.+)|connections=([1-9]\\d{0,5})");
    private static final Pattern RECORD_WORD = Pattern.compile("(?i)record=(\\*|[a-z0-9._-]{1,64}):(read|write)");
    private static final int ERRORS_SHOWN = 3;
    private static final Map<String, Right> RIGHTS =
            Map.of("read", Right.READ, "write", Right.WRITE, "admin", Right.ADMIN, "administer", Right.ADMIN);

    private static final class Grant {
        final byte[] digest;
        final Set<Right> rights = EnumSet.noneOf(Right.class);

        /** Such as {@code metering:read}. */
        final Set<String> records = new HashSet<>();

        Grant(String token) {
            this.digest = digest(token);
        }

        boolean isEmpty() {
            return rights.isEmpty() && records.isEmpty();
        }
    }

    private final List<Grant> grants = new ArrayList<>();
    /** By digest, so that the time of a lookup reveals nothing about a token. */
    private final Map<String, Rights> clients = new HashMap<>();

    private final List<String> errors = new ArrayList<>();

    /** Parses lines of the form {@code TOKEN RIGHT,...} or {@code TOKEN client ns=NAME...}. */
    Tokens(String text) {
        Map<String, Grant> byToken = new HashMap<>();
        Set<String> clientTokens = new HashSet<>();
        int number = 0;
        for (List<String> words : TokenText.lines(text)) {
            number++;
            if (words.isEmpty()) {
                continue;
            }
            String token = words.get(0);
            Grant grant = grant(token, words.subList(1, words.size()));
            boolean isClient = words.size() > 1 && words.get(1).equalsIgnoreCase("client");
            if (words.stream().anyMatch(TypedText::isUndecodable)) {
                errors.add("line " + number + " has bytes that are not valid UTF-8; save the file as UTF-8");
            } else if (words.stream().anyMatch(word -> word.contains(";"))) {
                errors.add(
                        "line " + number + " has a semicolon; start a comment with #, and separate rights with commas");
            } else if (!TokenText.isToken(token)) {
                errors.add("line " + number + " does not start with a token of " + TokenText.SYNTAX);
            } else if (clientTokens.contains(token) || (isClient && byToken.containsKey(token))) {
                errors.add("line " + number
                        + " repeats a token; a client's token must have one line, and no other rights");
                clientTokens.add(token);
                clients.remove(hex(token));
                byToken.remove(token);
            } else if (isClient) {
                clientTokens.add(token);
                Rights granted = clientRights(token, words.subList(2, words.size()));
                if (granted == null) {
                    errors.add(
                            "line " + number
                                    + " must have ns=NAME for each namespace after client, and besides only app=NAME and connections=NUMBER");
                } else {
                    clients.put(hex(token), granted);
                }
            } else if (grant.isEmpty()) {
                errors.add(
                        "line " + number
                                + " must have only rights after the token: read, write, admin, record=NAME:read or record=NAME:write; or client ns=NAME");
            } else if (byToken.containsKey(token)) {
                errors.add("line " + number + " repeats a token; list all its rights on one line");
                byToken.get(token).rights.retainAll(grant.rights);
                byToken.get(token).records.retainAll(grant.records);
            } else {
                byToken.put(token, grant);
            }
        }
        grants.addAll(byToken.values());
    }

    /** Returns null if a word is invalid, or none names a namespace. */
    private static @Nullable Rights clientRights(String token, List<String> words) {
        List<String> namespaces = new ArrayList<>();
        List<String> applications = new ArrayList<>();
        int connections = Rights.DEFAULT_CONNECTIONS_MAX;
        for (String word : words) {
            Matcher match = CLIENT_WORD.matcher(word);
            if (!match.matches()) {
                return null;
            } else if (match.group(1) != null) {
                namespaces.add(match.group(1));
            } else if (match.group(2) != null) {
                applications.add(match.group(2));
            } else {
                connections = Integer.parseInt(match.group(3));
            }
        }
        return namespaces.isEmpty() ? null : new Rights(fingerprint(token), namespaces, applications, connections);
    }

    @Override
    public @Nullable Rights clientRightsOf(String token) {
        return clients.get(hex(token));
    }

    private static String hex(String token) {
        return HexFormat.of().formatHex(digest(token));
    }

    /** Returns no rights if any word is not one. */
    private static Grant grant(String token, List<String> words) {
        Grant grant = new Grant(token);
        for (String word : words) {
            Matcher record = RECORD_WORD.matcher(word);
            if (RIGHTS.get(word.toLowerCase(Locale.ROOT)) instanceof Right right) {
                grant.rights.add(right);
            } else if (record.matches()) {
                grant.records.add(record.group(1) + ":" + record.group(2).toLowerCase(Locale.ROOT));
            } else {
                return new Grant(token);
            }
        }
        return grant;
    }

    /** Returns what is wrong with the file, to follow its name, or null. */
    @Nullable
    String problem() {
        if (errors.isEmpty()) {
            return size() == 0 ? "holds no token. Write one on each line, as in: TOKEN read,write" : null;
        }
        return "is invalid: " + String.join("; ", errors.subList(0, Math.min(errors.size(), ERRORS_SHOWN)))
                + (errors.size() > ERRORS_SHOWN ? "; and " + (errors.size() - ERRORS_SHOWN) + " more lines" : "");
    }

    int size() {
        return grants.size() + clients.size();
    }

    /** Returns null if the token is unknown or has no rights. */
    Gate.@Nullable Token find(String token) {
        Grant grant = grantOf(token);
        return grant.isEmpty()
                ? null
                : new Gate.Token(
                        fingerprint(token),
                        grant.rights.contains(Right.READ),
                        grant.rights.contains(Right.WRITE),
                        grant.rights.contains(Right.ADMIN),
                        Set.copyOf(grant.records));
    }

    /** Returns a token's rights apart from those for records; none if it is unknown. */
    Set<Right> rightsOf(String token) {
        return grantOf(token).rights;
    }

    /** It compares digests of equal length, and always all of them. */
    private Grant grantOf(String token) {
        Grant found = new Grant(token);
        byte[] digest = found.digest;
        for (Grant grant : grants) {
            if (MessageDigest.isEqual(grant.digest, digest)) {
                found = grant;
            }
        }
        return found;
    }

    /** Returns the first eight hexadecimal digits of the token's SHA-256. */
    static String fingerprint(String token) {
        return HexFormat.of().formatHex(digest(token), 0, 4);
    }

    private static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java runtime has SHA-256", e);
        }
    }
}
