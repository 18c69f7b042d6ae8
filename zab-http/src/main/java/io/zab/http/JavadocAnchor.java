package io.zab.http;

/**
 * Exists because Javadoc rejects a package without classes, and Maven Central requires a Javadoc jar.
 *
 * @hidden
 */
final class JavadocAnchor {
    private JavadocAnchor() {}
}
