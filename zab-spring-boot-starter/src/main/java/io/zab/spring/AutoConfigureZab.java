package io.zab.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Gives a test's application context a standalone node of its own. Use it beside {@code @SpringBootTest} or a test
 * slice.
 *
 * <p>The node opens no port and is ready when the context has started. Its temporary directory is deleted when the
 * context closes. The application's settings for the cluster, the network and the directory are overridden, so a test
 * never joins a real cluster. Test classes that share a cached context share the node and its state.
 *
 * <p>With {@code zab.zookeeper.enabled=true}, it serves ZooKeeper clients on a free port of 127.0.0.1, without TLS or an
 * import. The {@code ZkServer} bean returns the address.
 *
 * <p>If your tests already see {@code zab.standalone=true} and no {@code zab.data-dir}, they get such a node without
 * the annotation. Its operator's port then moves to a free one on 127.0.0.1, unless the test's own properties set
 * {@code zab.http.address}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration({ZabAutoConfiguration.class, ShedLockAutoConfiguration.class})
public @interface AutoConfigureZab {}
