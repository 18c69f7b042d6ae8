package io.zab.codec;

import java.io.ObjectStreamException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.RandomAccess;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps one decoded collection and its views, and calls a listener before any of them changes.
 *
 * <p><b>Invariant:</b> a method counts as a change unless it is listed here, so one that a later JDK adds cannot hide a change.
 */
final class ChangeTracker {
    /** Makes Java serialization write the plain collection in place of its proxy. */
    public interface Replaceable {
        Object writeReplace() throws ObjectStreamException;
    }

    private static final Set<String> READS = Set.of(("size isEmpty contains containsAll containsKey containsValue get"
                    + " getOrDefault getFirst getLast indexOf lastIndexOf toArray forEach stream parallelStream spliterator"
                    + " comparator first last lower floor ceiling higher firstKey lastKey lowerKey floorKey ceilingKey"
                    + " higherKey firstEntry lastEntry lowerEntry floorEntry ceilingEntry higherEntry hasNext next"
                    + " hasPrevious previous nextIndex previousIndex forEachRemaining getKey getValue equals hashCode toString")
            .split(" "));

    private static final Set<String> VIEWS = Set.of(("listIterator descendingIterator subList reversed keySet values"
                    + " sequencedKeySet sequencedValues navigableKeySet descendingKeySet descendingSet subSet headSet"
                    + " tailSet descendingMap subMap headMap tailMap")
            .split(" "));

    private static final List<Class<?>> INTERFACES = List.of(
            List.class,
            RandomAccess.class,
            NavigableSet.class,
            SequencedSet.class,
            Set.class,
            SequencedCollection.class,
            Collection.class,
            NavigableMap.class,
            SequencedMap.class,
            Map.class,
            Map.Entry.class,
            ListIterator.class,
            Iterator.class);

    private static final ClassValue<Class<?>[]> IMPLEMENTED = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            return Stream.concat(
                            INTERFACES.stream().filter(each -> each.isAssignableFrom(type)),
                            Stream.of(Replaceable.class))
                    .toArray(Class<?>[]::new);
        }
    };

    /** Null while the value's constructors run, whose changes are part of the decoded value. */
    private volatile @Nullable Runnable listener;

    private ChangeTracker() {}

    /** Returns an object with the same collection interfaces. */
    static <T> T track(T collection) {
        return new ChangeTracker().wrap(collection);
    }

    /** Returns the collection without its tracker, if it has one. */
    static Object unwrap(Object collection) {
        return handlerOf(collection) instanceof Handler handler ? handler.target : collection;
    }

    static boolean isTracked(Object collection) {
        return handlerOf(collection) instanceof Handler;
    }

    /** Returns false if the collection has no tracker. */
    static boolean listen(Object collection, Runnable listener) {
        if (handlerOf(collection) instanceof Handler handler) {
            handler.tracker().listener = listener;
            return true;
        }
        return false;
    }

    private static @Nullable InvocationHandler handlerOf(Object collection) {
        return collection instanceof Proxy ? Proxy.getInvocationHandler(collection) : null;
    }

    @SuppressWarnings("unchecked")
    private <T> T wrap(T target) {
        return (T) Proxy.newProxyInstance(
                ChangeTracker.class.getClassLoader(), IMPLEMENTED.get(target.getClass()), new Handler(target));
    }

    private void beforeChange() {
        if (listener instanceof Runnable present) {
            present.run();
        }
    }

    private final class Handler implements InvocationHandler {
        final Object target;

        Handler(Object target) {
            this.target = target;
        }

        ChangeTracker tracker() {
            return ChangeTracker.this;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            String name = method.getName();
            if (method.getDeclaringClass() == Replaceable.class) {
                return target;
            } else if (name.equals("iterator")) {
                return new Elements<>(((Iterable<?>) target).iterator(), false);
            } else if (name.equals("entrySet")) {
                return new Entries<>(((Map<?, ?>) target).entrySet());
            }
            boolean reads = READS.contains(name);
            boolean isView = !reads && VIEWS.contains(name);
            if (!reads && !isView) {
                beforeChange();
            }
            try {
                Object result = method.invoke(target, arguments);
                return isView ? wrap(result) : result;
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }
    }

    /** Loops are the most frequent use, so they need no reflection. */
    private final class Elements<T> implements Iterator<T> {
        private final Iterator<T> target;
        private final boolean areEntries;

        Elements(Iterator<T> target, boolean areEntries) {
            this.target = target;
            this.areEntries = areEntries;
        }

        @Override
        public boolean hasNext() {
            return target.hasNext();
        }

        @Override
        public T next() {
            return areEntries ? wrap(target.next()) : target.next();
        }

        @Override
        public void remove() {
            beforeChange();
            target.remove();
        }
    }

    /** An entry can change its map, so every inherited method takes the entries from the iterator. */
    private final class Entries<T> extends AbstractSet<T> {
        private final Set<T> target;

        Entries(Set<T> target) {
            this.target = target;
        }

        @Override
        public Iterator<T> iterator() {
            return new Elements<>(target.iterator(), true);
        }

        @Override
        public Spliterator<T> spliterator() {
            return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
        }

        @Override
        public boolean contains(@Nullable Object entry) {
            return target.contains(entry);
        }

        @Override
        public int size() {
            return target.size();
        }
    }
}
