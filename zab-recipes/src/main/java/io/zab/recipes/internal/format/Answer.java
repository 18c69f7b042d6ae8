package io.zab.recipes.internal.format;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Query}. It has no parts if what was asked for does not exist. */
public record Answer(List<? extends View> parts) {
    public static final Answer NONE = new Answer(List.of());

    public static Answer of(@Nullable View part) {
        return part == null ? NONE : new Answer(List.of(part));
    }

    public static Answer of(long amount) {
        return of(new View.Amount(amount));
    }

    public static Answer of(Stream<? extends View> parts) {
        return new Answer(parts.toList());
    }

    public static Answer refused(@Nullable Refusal refusal) {
        return refusal == null ? NONE : of(new View.Refused(refusal));
    }

    public <V extends View> Stream<V> all(Class<V> type) {
        return parts.stream().filter(type::isInstance).map(type::cast);
    }

    /** Returns the first part if it has this type. */
    public <V extends View> Optional<V> first(Class<V> type) {
        return !parts.isEmpty() && type.isInstance(parts.getFirst())
                ? Optional.of(type.cast(parts.getFirst()))
                : Optional.empty();
    }

    /** Returns 0 if there is no amount. */
    public long amount() {
        return first(View.Amount.class).map(View.Amount::value).orElse(0L);
    }

    public @Nullable Refusal refusal() {
        return first(View.Refused.class).map(View.Refused::refusal).orElse(null);
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }
}
