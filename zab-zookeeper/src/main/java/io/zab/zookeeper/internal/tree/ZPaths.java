package io.zab.zookeeper.internal.tree;

/** ZooKeeper's rules for paths. */
public final class ZPaths {
    public static final String ROOT = "/";
    public static final String SYSTEM = "/zookeeper";
    public static final String CONFIG = "/zookeeper/config";
    public static final String QUOTA = "/zookeeper/quota";

    private ZPaths() {}

    /** Returns whether a node may have this path. */
    public static boolean isValid(String path) {
        if (!path.startsWith(ROOT)) {
            return false;
        }
        int start = 1;
        for (int i = 1; path.length() > 1 && i <= path.length(); i++) {
            if (i == path.length() || path.charAt(i) == '/') {
                // The name is empty, "." or "..".
                if (i - start <= 2 && path.regionMatches(start, "..", 0, i - start)) {
                    return false;
                }
                start = i + 1;
            } else if (isForbidden(path.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isForbidden(char c) {
        return c <= 0x1f || (c >= 0x7f && c <= 0x9f) || (c >= 0xd800 && c <= 0xf8ff) || c >= 0xfff0;
    }

    /** Returns whether the node exists in every tree and cannot be deleted. */
    public static boolean isBuiltIn(String path) {
        return path.equals(ROOT) || path.equals(SYSTEM) || path.equals(CONFIG) || path.equals(QUOTA);
    }

    /** Returns the path before the last slash, which the path must contain. */
    public static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    public static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the index after the name that starts at {@code start}. */
    static int endOfName(String path, int start) {
        int slash = path.indexOf('/', start);
        return slash < 0 ? path.length() : slash;
    }
}
