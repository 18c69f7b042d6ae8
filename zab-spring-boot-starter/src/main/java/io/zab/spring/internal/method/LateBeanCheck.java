package io.zab.spring.internal.method;

import io.zab.spring.ZabListener;
import io.zab.spring.ZabScheduled;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;

/** Refuses a bean that is created after the scan and has annotated methods that its declared type did not show. */
final class LateBeanCheck implements BeanPostProcessor {
    private final Map<String, Class<?>> scannedTypes = new ConcurrentHashMap<>();

    void scanned(String beanName, Class<?> type) {
        scannedTypes.put(beanName, type);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> scanned = scannedTypes.get(beanName);
        if (scanned != null && !(bean instanceof FactoryBean)) {
            Class<?> actual = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
            if (!actual.equals(scanned)) {
                check(beanName, scanned, actual, ZabScheduled.class);
                check(beanName, scanned, actual, ZabListener.class);
            }
        }
        return bean;
    }

    private static void check(String beanName, Class<?> scanned, Class<?> actual, Class<? extends Annotation> kind) {
        List<Method> bound = MethodScanner.annotatedMethods(scanned, kind).keySet().stream()
                .map(method -> AopUtils.getMostSpecificMethod(method, actual))
                .toList();
        for (Method method : MethodScanner.annotatedMethods(actual, kind).keySet()) {
            if (!bound.contains(AopUtils.getMostSpecificMethod(method, actual))) {
                throw new InvalidMethodException("@" + kind.getSimpleName() + " on " + actual.getSimpleName() + "."
                        + method.getName() + " of bean \"" + beanName + "\" would never run, because the bean is"
                        + " declared as " + scanned.getSimpleName() + " and was not created at start-up. Declare it as "
                        + actual.getSimpleName() + ", or make it a singleton with @Lazy(false)");
            }
        }
    }
}
