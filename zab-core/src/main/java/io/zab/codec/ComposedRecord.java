package io.zab.codec;

import static java.lang.invoke.MethodType.genericMethodType;
import static java.lang.invoke.MethodType.methodType;

import io.zab.Codec;
import io.zab.Tag;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The codec of one record type: its original components in declaration order. The added ones go to {@link Additions}.
 *
 * <p>One method handle writes all components, and one reads them. The JIT compiles each as it would a hand-written codec,
 * because it treats the fields of records as constants. The codecs that a handle reaches must therefore stay records.
 *
 * @param since the version of the record's {@link Tag}
 * @param versioned the components that can need a version above 1
 */
record ComposedRecord(MethodHandle writer, MethodHandle reader, int since, List<Component> versioned)
        implements Codec<Object> {
    /** A handle takes fewer arguments than a constructor can, so wider records are constructed by reflection. */
    private static final int MAX_COMPOSED_ARGUMENTS = 100;

    private static final MethodType WRITER = methodType(void.class, Object.class, DataOutput.class);
    private static final MethodType READER = methodType(Object.class, DataInput.class);

    // Only the JDK's methods are looked up by name, because a shrinker may rename or remove zab's own.
    private static final MethodHandle ACCEPT = find(BiConsumer.class, "accept", WRITER.erase());
    private static final MethodHandle APPLY = find(Function.class, "apply", READER.erase());
    private static final MethodHandle CHOOSE = find(BiFunction.class, "apply", genericMethodType(2));

    /**
     * @param where the record's class name and the component's name
     * @param versioned whether some value of the component needs a version above 1
     */
    record Component(String where, MethodHandle getter, Codec<Object> codec, boolean versioned)
            implements BiConsumer<Object, Object>, Function<Object, Object> {
        /** @param accessor must be accessible */
        static Component of(String where, Method accessor, Codec<Object> codec, boolean versioned)
                throws IllegalAccessException {
            return new Component(
                    where, MethodHandles.lookup().unreflect(accessor).asType(genericMethodType(1)), codec, versioned);
        }

        /** Returns a component that takes its value from the field if that is sorted, and equals the accessor's result. */
        Component preferringSorted(Field accessible, ValueShape shape) throws IllegalAccessException {
            MethodHandle field =
                    MethodHandles.lookup().unreflectGetter(accessible).asType(getter.type());
            MethodHandle fromTwo =
                    MethodHandles.filterArguments(CHOOSE.bindTo(new SortedField(shape)), 0, getter, field);
            return new Component(where, MethodHandles.permuteArguments(fromTwo, getter.type(), 0, 0), codec, versioned);
        }

        boolean isAdded() {
            return codec instanceof Added;
        }

        Object get(Object record) throws IOException {
            Object value;
            try {
                value = (Object) getter.invokeExact(record);
            } catch (Throwable e) {
                throw new IOException("cannot read " + where, new InvocationTargetException(e));
            }
            if (value == null) {
                throw new IOException(where + " is null, which cannot be encoded");
            }
            return value;
        }

        /** Writes this component of a record. */
        @Override
        public void accept(Object record, Object out) {
            try {
                codec.write(get(record), (DataOutput) out);
            } catch (IOException e) {
                throw undeclared(e);
            }
        }

        /** Reads this component's value. */
        @Override
        public Object apply(Object in) {
            try {
                return codec.read((DataInput) in);
            } catch (IOException e) {
                throw undeclared(e);
            }
        }
    }

    /** Chooses between an accessor's result and its field. */
    private record SortedField(ValueShape shape)
            implements BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object apply(@Nullable Object result, @Nullable Object field) {
            return result != field
                            && result != null
                            && field != null
                            && shape.hasSortedPart(field)
                            && result.equals(field)
                    ? field
                    : result;
        }
    }

    /**
     * The codec of a component that its record has gained.
     *
     * @param empty the value for bytes that lack the component
     * @param keepsOrder whether an empty set or map is stored if it is sorted
     */
    record Added(int position, int since, Object empty, Codec<Object> codec, boolean keepsOrder)
            implements Codec<Object> {
        Added(int position, int since, Object empty, Codec<Object> codec) {
            this(position, since, empty, codec, false);
        }

        @Override
        public void write(Object value, DataOutput out) throws IOException {
            if (out instanceof ByteOutput bytes && bytes.additions != null && !isEmpty(value)) {
                bytes.additions.add(position, codec, value);
            }
        }

        @Override
        public Object read(DataInput in) throws IOException {
            Object stored = in instanceof ByteInput bytes && bytes.additions != null
                    ? bytes.additions.take(position, since, codec)
                    : null;
            if (stored != null) {
                return stored;
            }
            return codec instanceof ValueCollections.Kind kind ? kind.absent() : empty;
        }

        @Override
        public int since(Object value) {
            return isEmpty(value) ? 1 : Math.max(since, codec.since(value));
        }

        /** A list over an exhausted cursor equals the empty list, but has a size. Its codec must see it, and fail. */
        private boolean isEmpty(Object value) {
            return empty.equals(value)
                    && !(value instanceof List<?> list && list.size() != 0)
                    && !(keepsOrder && ValueCollections.isSorted(value));
        }
    }

    /** Reports what a record's constructor threw. */
    private record Refusal(Class<?> type) implements Function<Throwable, Object> {
        @Override
        public Object apply(Throwable thrown) {
            if (thrown instanceof Error error) {
                throw error;
            }
            throw undeclared(new ConstructorFailure(type, thrown));
        }
    }

    /** @param constructor the canonical constructor, which must be accessible */
    static ComposedRecord of(Constructor<?> constructor, List<Component> components, int since) {
        // The added components come first, while the header's current record is still this one.
        // The sort is stable, because a reader of a large header relies on ascending positions.
        List<Component> ordered = components.stream()
                .sorted(Comparator.comparing(component -> !component.isAdded()))
                .toList();
        int[] slots = components.stream().mapToInt(ordered::indexOf).toArray();
        return new ComposedRecord(
                writerOf(ordered),
                slots.length <= MAX_COMPOSED_ARGUMENTS
                        ? readerOf(constructor, ordered, slots)
                        : handleOf(reflectiveReaderOf(constructor, ordered, slots), DataInput.class),
                since,
                components.stream().filter(Component::versioned).toList());
    }

    private static MethodHandle writerOf(List<Component> components) {
        int size = components.size();
        return switch (size) {
            case 0 -> MethodHandles.empty(WRITER);
            case 1 -> ACCEPT.bindTo(components.getFirst()).asType(WRITER);
            default ->
                MethodHandles.foldArguments(
                        writerOf(components.subList(size / 2, size)), writerOf(components.subList(0, size / 2)));
        };
    }

    /** @param slots for each parameter of the constructor, its index in {@code ordered} */
    private static MethodHandle readerOf(Constructor<?> constructor, List<Component> ordered, int[] slots) {
        MethodType values = genericMethodType(slots.length);
        MethodHandle construct = MethodHandles.catchException(
                handleOf(constructor).asFixedArity().asType(values),
                Throwable.class,
                handleOf(new Refusal(constructor.getDeclaringClass()), Throwable.class));
        // The filters run from left to right, and each receives the one input.
        MethodHandle fromInputs = MethodHandles.filterArguments(
                MethodHandles.permuteArguments(construct, values, slots),
                0,
                ordered.stream()
                        .map(component -> handleOf(component, DataInput.class))
                        .toArray(MethodHandle[]::new));
        return MethodHandles.permuteArguments(fromInputs, READER, new int[slots.length]);
    }

    private static Function<DataInput, Object> reflectiveReaderOf(
            Constructor<?> constructor, List<Component> ordered, int[] slots) {
        return in -> {
            Object[] values = new Object[slots.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = ordered.get(i).apply(in);
            }
            try {
                return constructor.newInstance(
                        IntStream.of(slots).mapToObj(slot -> values[slot]).toArray());
            } catch (InvocationTargetException e) {
                return new Refusal(constructor.getDeclaringClass()).apply(e.getTargetException());
            } catch (ReflectiveOperationException e) {
                throw undeclared(new IOException("cannot construct " + constructor.getName(), e));
            }
        };
    }

    private static MethodHandle handleOf(Constructor<?> accessible) {
        try {
            return MethodHandles.lookup().unreflectConstructor(accessible);
        } catch (IllegalAccessException e) {
            throw new LinkageError(accessible + " is not accessible", e);
        }
    }

    private static <T> MethodHandle handleOf(Function<? super T, Object> function, Class<T> argument) {
        return APPLY.bindTo(function).asType(methodType(Object.class, argument));
    }

    /** Throws through a JDK interface to {@link #write} or {@link #read}, which declare the exception. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> RuntimeException undeclared(IOException failure) throws E {
        throw (E) failure;
    }

    private static MethodHandle find(Class<?> owner, String name, MethodType type) {
        try {
            return MethodHandles.lookup().findVirtual(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(owner.getName() + " lacks the method " + name, e);
        }
    }

    @Override
    public void write(Object value, DataOutput out) throws IOException {
        if (out instanceof ByteOutput bytes && bytes.additions != null) {
            bytes.additions.countRecords(1);
        }
        try {
            writer.invokeExact(value, out);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }

    @Override
    public Object read(DataInput in) throws IOException {
        if (in instanceof ByteInput bytes && bytes.additions != null) {
            bytes.additions.countRecord();
        }
        if (since > 1) {
            CodecWatch.beforeAddition(since);
        }
        try {
            return (Object) reader.invokeExact(in);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }

    @Override
    public int since(Object value) {
        int highest = since;
        try {
            for (Component component : versioned) {
                highest = Math.max(highest, component.codec().since(component.get(value)));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return highest;
    }
}
