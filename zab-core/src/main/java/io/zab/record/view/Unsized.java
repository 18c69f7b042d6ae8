package io.zab.record.view;

import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.Spliterators;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A spliterator that never asks for the size, so that a stream which ends early depends only on what it has passed. */
final class Unsized<T> extends Spliterators.AbstractSpliterator<T> {
    private final Collection<T> view;
    private @Nullable Iterator<T> iterator;

    Unsized(Collection<T> view, int characteristics) {
        super(Long.MAX_VALUE, characteristics);
        this.view = view;
    }

    @Override
    public boolean tryAdvance(Consumer<? super T> action) {
        if (iterator == null) {
            iterator = view.iterator();
        }
        if (!iterator.hasNext()) {
            return false;
        }
        action.accept(iterator.next());
        return true;
    }

    @Override
    public @Nullable Comparator<? super T> getComparator() {
        return view instanceof SortedSet<T> sorted ? sorted.comparator() : super.getComparator();
    }
}
