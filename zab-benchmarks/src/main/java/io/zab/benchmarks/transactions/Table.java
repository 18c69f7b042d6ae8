package io.zab.benchmarks.transactions;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;

/** One map of a workload's record, so that each system can load and read back any workload. */
record Table(Method accessor, Columns key, Columns value) {
    static List<Table> of(Class<? extends Record> state) {
        return Columns.accessorsOf(state).stream().map(Table::of).toList();
    }

    private static Table of(Method accessor) {
        Type[] arguments = ((ParameterizedType) accessor.getGenericReturnType()).getActualTypeArguments();
        return new Table(accessor, new Columns((Class<?>) arguments[0]), new Columns((Class<?>) arguments[1]));
    }

    String name() {
        return accessor.getName();
    }

    @SuppressWarnings("unchecked") // Callers put only keys and values of this table.
    Map<Object, Object> in(Record state) {
        return (Map<Object, Object>) Columns.invoke(accessor, state);
    }
}
