package io.zab.testkit.cluster;

import io.zab.Mount;
import io.zab.StateMachine;
import io.zab.ZabNodeBuilder;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.platform.commons.support.ReflectionSupport;

/** Derives a cluster's setup function by reflection, as {@link ZabCluster} describes. */
final class NodeSetups {
    private static final String KOTLIN = " In Kotlin, put the method in a companion object and give it @JvmStatic";
    private static final String USE_FACTORY = "name a static setup method with @ZabCluster(factory = \"...\")";

    private NodeSetups() {}

    /** Returns a function that instantiates {@code type} and adds the instance to the node. */
    static BiFunction<Integer, ZabNodeBuilder, @Nullable Object> ofType(Class<?> type) {
        if (type == Object.class) {
            throw new ParameterResolutionException("@ZabCluster cannot tell what the nodes should run. Give the"
                    + " parameter a type argument, as in TestCluster<MyStateMachine>, or " + USE_FACTORY);
        }
        // The testkit does not depend on zab-embedded.
        if (type.getName().equals("io.zab.embedded.Zab") || type.getName().equals("io.zab.recipes.Recipes")) {
            throw new ParameterResolutionException("@ZabCluster cannot create a " + type.getSimpleName()
                    + ". Use a TestCluster<Coordination>, and pass cluster.get(id) to code that takes Recipes. For code"
                    + " that takes a Zab, call Zab.of(cluster.node(id), cluster.get(id))");
        }
        Optional<Method> mount = ReflectionSupport.findMethod(type, "mount")
                .filter(method -> method.getReturnType() == Mount.class && !isStatic(method));
        if (mount.isEmpty() && !StateMachine.class.isAssignableFrom(type)) {
            throw new ParameterResolutionException("@ZabCluster cannot add a " + type.getName()
                    + " to a node: it is not a StateMachine and has no mount() method that returns a Mount."
                    + " Add such a method, or " + USE_FACTORY);
        }
        Supplier<Object> creator = creator(type);
        return (_, builder) -> {
            Object instance = creator.get();
            if (instance instanceof StateMachine machine) {
                builder.stateMachine(machine);
            }
            mount.ifPresent(method -> builder.mount((Mount<?, ?, ?>) invoke(method, instance)));
            return instance;
        };
    }

    private static Supplier<Object> creator(Class<?> type) {
        Optional<Method> create = ReflectionSupport.findMethod(type, "create")
                .filter(method -> isStatic(method)
                        && Modifier.isPublic(method.getModifiers())
                        && type.isAssignableFrom(method.getReturnType()));
        if (create.isPresent()) {
            return () -> invoke(create.get(), null);
        }
        if (Modifier.isAbstract(type.getModifiers())
                || Arrays.stream(type.getDeclaredConstructors()).noneMatch(each -> each.getParameterCount() == 0)) {
            throw new ParameterResolutionException("@ZabCluster cannot create a " + type.getName()
                    + ". Give it a public static create() method or a no-argument constructor (a nested class must be"
                    + " static), or " + USE_FACTORY + "." + KOTLIN);
        }
        return () -> ReflectionSupport.newInstance(type);
    }

    /** Returns a function that calls the static method {@code name}, which must return a {@code type}. */
    static BiFunction<Integer, ZabNodeBuilder, @Nullable Object> ofFactory(
            Class<?> testClass, String name, Class<?> type) {
        Method factory = findFactory(testClass, name);
        Class<?> returned =
                MethodType.methodType(factory.getReturnType()).wrap().returnType();
        if (!type.isAssignableFrom(returned)) {
            throw new ParameterResolutionException("The @ZabCluster factory \"" + name + "\" returns "
                    + factory.getReturnType().getName() + ", but the parameter is a TestCluster<" + type.getName()
                    + ">. Change one of the two types");
        }
        return factory.getParameterCount() == 1
                ? (_, builder) -> ReflectionSupport.invokeMethod(factory, null, builder)
                : (id, builder) -> ReflectionSupport.invokeMethod(factory, null, id, builder);
    }

    private static Method findFactory(Class<?> testClass, String name) {
        for (Class<?> each = testClass; each != null; each = each.getEnclosingClass()) {
            Class<?> owner = each;
            Optional<Method> factory = ReflectionSupport.findMethod(owner, name, ZabNodeBuilder.class)
                    .or(() -> ReflectionSupport.findMethod(owner, name, int.class, ZabNodeBuilder.class))
                    .filter(NodeSetups::isStatic);
            if (factory.isPresent()) {
                return factory.get();
            }
        }
        throw new ParameterResolutionException("The @ZabCluster factory \"" + name + "\" was not found in "
                + testClass.getName()
                + ". Declare it as a static method that takes (ZabNodeBuilder) or (int, ZabNodeBuilder)." + KOTLIN);
    }

    private static Object invoke(Method method, @Nullable Object target) {
        return Objects.requireNonNull(ReflectionSupport.invokeMethod(method, target), () -> method + " returned null");
    }

    private static boolean isStatic(Method method) {
        return Modifier.isStatic(method.getModifiers());
    }
}
