package io.zab.http.internal.records;

import io.zab.codec.LayoutNode;
import io.zab.codec.LayoutValues.Zoned;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/** The types that JSON shows as strings. */
final class Scalars {
    /** Parsing a number takes quadratic time. */
    private static final int DIGITS_MAX = 100_000;

    /** A larger scale is shown as an exponent. */
    private static final int PLAIN_SCALE_MAX = 100;

    private static final int UUID_CHARS = 36;

    /** @param isText whether a key of this type is given without quotes, and names a member of an object */
    private record Form(Function<String, Object> parser, String example, boolean isText) {}

    private static final Map<String, Form> FORMS = new HashMap<>();

    static {
        addText("String", text -> text, "");
        addText(LayoutNode.ENUM, text -> text, "");
        addText("char", Scalars::parseChar, "a");
        addText("UUID", Scalars::parseUuid, new UUID(0, 0).toString());
        addText("Duration", Duration::parse, "PT1M30S");
        addText("Period", Period::parse, "P1M");
        addText("Instant", text -> Instant.parse(withT(text)), "2027-01-31T12:00:00Z");
        addText("LocalDate", LocalDate::parse, "2027-01-31");
        addText("LocalTime", LocalTime::parse, "12:00");
        addText("LocalDateTime", text -> LocalDateTime.parse(withT(text)), "2027-01-31T12:00");
        addText("Year", text -> Year.of(Integer.parseInt(text)), "2027");
        addText("YearMonth", YearMonth::parse, "2027-01");
        addText("MonthDay", MonthDay::parse, "--01-31");
        addText("ZoneOffset", ZoneOffset::of, "+01:00");
        addText("ZoneId", ZoneId::of, "Europe/Paris");
        addText("OffsetTime", OffsetTime::parse, "12:00+01:00");
        addText("OffsetDateTime", text -> OffsetDateTime.parse(withT(text)), "2027-01-31T12:00+01:00");
        addText("ZonedDateTime", Scalars::parseZoned, "2027-01-31T12:00+01:00[Europe/Paris]");
        FORMS.put("BigDecimal", new Form(text -> new BigDecimal(digits(text)), "10.50", false));
        FORMS.put("BigInteger", new Form(text -> new BigInteger(digits(text)), "10", false));
        FORMS.put("byte[]", new Form(text -> Base64.getDecoder().decode(text), "AQID", false));
    }

    private Scalars() {}

    private static void addText(String kind, Function<String, Object> parser, String example) {
        FORMS.put(kind, new Form(parser, example, true));
    }

    static boolean isString(LayoutNode type) {
        return FORMS.containsKey(type.kind());
    }

    static boolean isText(LayoutNode type) {
        return FORMS.get(type.kind()) instanceof Form form && form.isText;
    }

    static Object parse(LayoutNode type, String text) {
        try {
            return formOf(type).parser.apply(text);
        } catch (InvalidEntryException e) {
            throw e;
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException _) {
            throw new InvalidEntryException(
                    "expected " + describe(type) + ", but found " + InvalidEntryException.quote(text));
        }
    }

    /** Says what JSON a type needs. */
    static String describe(LayoutNode type) {
        String example = exampleOf(type);
        return type.kind().equals("String")
                ? "a string"
                : (type.kind().equals("byte[]") ? "Base64" : type.typeName()) + " as a string such as \"" + example
                        + "\"";
    }

    static String exampleOf(LayoutNode type) {
        return type.children().isEmpty()
                ? formOf(type).example
                : type.children().getFirst().label();
    }

    private static Form formOf(LayoutNode type) {
        return Objects.requireNonNull(FORMS.get(type.kind()), type.kind());
    }

    static String format(Object value) {
        return switch (value) {
            case String text -> text;
            case BigDecimal number
            when number.scale() >= 0 && number.scale() <= PLAIN_SCALE_MAX -> number.toPlainString();
            case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
            // Its toString omits the sign that its parser needs.
            case YearMonth month when month.getYear() > 9999 -> "+" + month;
            case Zoned(OffsetDateTime time, String zone) ->
                zone.equals(time.getOffset().getId()) ? time.toString() : time + "[" + zone + "]";
            default -> value.toString();
        };
    }

    static boolean hasUnpairedSurrogate(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at)) && !Character.isSupplementaryCodePoint(text.codePointAt(at++))) {
                return true;
            }
        }
        return false;
    }

    private static String digits(String text) {
        if (text.length() > DIGITS_MAX) {
            throw new InvalidEntryException("a number may have at most " + DIGITS_MAX + " digits");
        }
        return text;
    }

    /** Python and databases put a blank between the date and the time. */
    private static String withT(String time) {
        return time.replace(' ', 'T');
    }

    private static Character parseChar(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException();
        }
        return text.charAt(0);
    }

    /** The JDK would accept a truncated one. */
    private static UUID parseUuid(String text) {
        if (text.length() != UUID_CHARS) {
            throw new IllegalArgumentException();
        }
        return UUID.fromString(text);
    }

    private static Zoned parseZoned(String text) {
        int bracket = text.endsWith("]") ? text.indexOf('[') : -1;
        OffsetDateTime time = OffsetDateTime.parse(withT(bracket < 0 ? text : text.substring(0, bracket)));
        return new Zoned(time, bracket < 0 ? time.getOffset().getId() : text.substring(bracket + 1, text.length() - 1));
    }
}
