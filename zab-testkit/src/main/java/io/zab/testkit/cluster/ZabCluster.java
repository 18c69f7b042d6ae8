package io.zab.testkit.cluster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each JUnit Jupiter test a started {@link TestCluster} of its own, and closes it afterwards.
 *
 * <pre>{@code
 * @Test
 * @ZabCluster
 * void survivesLeaderCrash(TestCluster<Counter> cluster) { ... }
 * }</pre>
 *
 * <p>Put the annotation on a test method or class; the nearest one applies. A test method and its {@code @BeforeEach}
 * and {@code @AfterEach} methods receive the same cluster.
 *
 * <p>Without a {@link #factory}, the parameter's type argument is instantiated for each incarnation of a node, by its
 * public static {@code create()} method or else by its no-argument constructor. The instance is added to the node if it
 * is a {@link io.zab.StateMachine}, or if it has a {@code mount()} method that returns a {@link io.zab.Mount}.
 *
 * <p>It needs JUnit Jupiter 5.10 or later.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ClusterExtension.class)
public @interface ZabCluster {
    /** The number of voters, 1 to 15. */
    int nodes() default 3;

    /** The number of observers. Their ids follow those of the voters. Any number above 0 implies {@link #dynamic}. */
    int observers() default 0;

    /** Whether the nodes run with {@link io.zab.ZabNodeBuilder#dynamicMembership()} instead of the default. */
    boolean dynamic() default false;

    /**
     * The name of a static method that sets up each node, in the test class or in a class that encloses it. It takes
     * {@code (ZabNodeBuilder)} or {@code (int id, ZabNodeBuilder)}, and works like the setup function of
     * {@link TestCluster#start(int, java.util.function.Function)}.
     */
    String factory() default "";
}
