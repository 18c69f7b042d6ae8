package io.zab.recipes.internal.format;

/** The service that a node belongs to. Each component is empty if it is not set. */
public record Application(String name, String formerName, String namespace) {
    public static final Application UNNAMED = new Application("", "", "");

    public boolean isNamed() {
        return !name.isEmpty();
    }

    /** Returns whether both have the same name, or one is the other renamed. */
    public boolean isSameAs(Application other) {
        return isNamed()
                && other.isNamed()
                && (name.equals(other.name) || name.equals(other.formerName) || formerName.equals(other.name));
    }

    public long charge() {
        return Charges.ofRow(name + formerName + namespace);
    }

    public String describe() {
        return isNamed() ? "application " + Checks.quote(name) : "an application without a name";
    }
}
