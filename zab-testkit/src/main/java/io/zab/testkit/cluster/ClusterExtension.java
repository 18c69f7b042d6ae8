package io.zab.testkit.cluster;

import io.zab.ZabNodeBuilder;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link ZabCluster}. Uses only API that is the same in JUnit 5.10 and 6. */
final class ClusterExtension implements ParameterResolver, AfterEachCallback {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(ClusterExtension.class);

    private record Started(Class<?> type, TestCluster<?> cluster) {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (context.getTestMethod().isEmpty() || parameter.getDeclaringExecutable() instanceof Constructor) {
            throw new ParameterResolutionException("@ZabCluster starts one cluster per test, so it cannot pass one to "
                    + parameter.getDeclaringExecutable().getName()
                    + ". Move the parameter to a test, @BeforeEach or @AfterEach method, or call TestCluster.start");
        }
        Class<?> type = typeArgument(parameter.getParameter().getParameterizedType());
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        Started started = store.get(Started.class, Started.class);
        if (started == null) {
            started = new Started(type, start(type, context));
            store.put(Started.class, started);
        } else if (!type.isAssignableFrom(started.type)) {
            throw new ParameterResolutionException("This test already has a TestCluster<" + started.type.getSimpleName()
                    + ">, but another parameter is a TestCluster<" + type.getSimpleName()
                    + ">. Use the same type argument for both");
        }
        return started.cluster;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Started started = context.getStore(NAMESPACE).remove(Started.class, Started.class);
        if (started != null) {
            started.cluster.close();
        }
    }

    private static TestCluster<?> start(Class<?> type, ExtensionContext context) {
        ZabCluster settings = nearestAnnotation(context);
        if (settings.observers() < 0) {
            throw new ParameterResolutionException(
                    "@ZabCluster(observers = " + settings.observers() + ") is negative. Use 0 or more");
        }
        BiFunction<Integer, ZabNodeBuilder, @Nullable Object> setup =
                settings.factory().isEmpty()
                        ? NodeSetups.ofType(type)
                        : NodeSetups.ofFactory(context.getRequiredTestClass(), settings.factory(), type);
        boolean dynamic = settings.dynamic() || settings.observers() > 0;
        TestCluster<?> cluster = TestCluster.<@Nullable Object>start(
                settings.nodes(), (id, builder) -> setup.apply(id, dynamic ? builder.dynamicMembership() : builder));
        try {
            for (int i = 0; i < settings.observers(); i++) {
                cluster.awaitReady(cluster.addObserver());
            }
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static ZabCluster nearestAnnotation(ExtensionContext context) {
        Optional<ZabCluster> own = AnnotationSupport.findAnnotation(context.getElement(), ZabCluster.class);
        return own.orElseGet(() -> nearestAnnotation(context.getParent().orElseThrow()));
    }

    /** Returns {@code Object} for a raw type, a wildcard or a type variable. */
    private static Class<?> typeArgument(Type clusterType) {
        if (clusterType instanceof ParameterizedType cluster) {
            Type argument = cluster.getActualTypeArguments()[0];
            Type raw = argument instanceof ParameterizedType generic ? generic.getRawType() : argument;
            if (raw instanceof Class<?> type) {
                return type;
            }
        }
        return Object.class;
    }
}
