package io.zab.benchmarks.transactions;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The columns of a key or a value. A record has one for each component, and any other type is one itself. */
final class Columns {
    private final List<Class<?>> types;
    private final List<Method> accessors;
    private final @Nullable Constructor<?> constructor;

    Columns(Class<?> type) {
        accessors = type.isRecord() ? accessorsOf(type) : List.of();
        types = type.isRecord()
                ? accessors.stream().<Class<?>>map(Method::getReturnType).toList()
                : List.of(type);
        try {
            constructor = type.isRecord() ? type.getDeclaredConstructor(types.toArray(Class<?>[]::new)) : null;
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(e);
        }
        if (constructor != null) {
            constructor.setAccessible(true);
        }
    }

    static List<Method> accessorsOf(Class<?> record) {
        List<Method> accessors = Stream.of(record.getRecordComponents())
                .map(RecordComponent::getAccessor)
                .toList();
        accessors.forEach(accessor -> accessor.setAccessible(true));
        return accessors;
    }

    static Object invoke(Method accessor, Object record) {
        try {
            return accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    int count() {
        return types.size();
    }

    Object get(Object value, int column) {
        return constructor == null ? value : invoke(accessors.get(column), value);
    }

    Object join(Object[] columns) {
        try {
            return constructor == null ? columns[0] : constructor.newInstance(columns);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Writes a value. The bytes of numbers that are not negative sort like the numbers. */
    void write(Object value, DataOutput out) throws IOException {
        for (int column = 0; column < count(); column++) {
            switch (get(value, column)) {
                case Integer number -> out.writeInt(number);
                case Long number -> out.writeLong(number);
                case Boolean flag -> out.writeBoolean(flag);
                case Object text -> out.writeUTF((String) text);
            }
        }
    }

    Object read(DataInput in) throws IOException {
        Object[] columns = new Object[count()];
        for (int column = 0; column < columns.length; column++) {
            Class<?> type = types.get(column);
            if (type == int.class || type == Integer.class) {
                columns[column] = in.readInt();
            } else if (type == long.class || type == Long.class) {
                columns[column] = in.readLong();
            } else {
                columns[column] = type == String.class ? in.readUTF() : (Object) in.readBoolean();
            }
        }
        return join(columns);
    }
}
