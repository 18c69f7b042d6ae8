package io.zab.spring.internal.method;

import io.micrometer.common.KeyValues;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;

/**
 * An annotated method of a bean. It is called through the bean's proxy, so that advice such as a transaction applies.
 * All checks throw {@link IllegalArgumentException}, and the caller adds the names of the bean and the method.
 */
final class BeanMethod {
    private final ConfigurableListableBeanFactory beans;
    private final String beanName;
    private final Class<?> beanType;
    private final Method declared;
    private final Object bean;
    private final Method invocable;

    BeanMethod(ConfigurableListableBeanFactory beans, String beanName, Class<?> beanType, Method declared) {
        this.beans = beans;
        this.beanName = beanName;
        this.beanType = beanType;
        this.declared = declared;
        require(beans.isSingleton(beanName), "The bean is not a singleton. Move the method to one");
        require(
                Arrays.stream(declared.getParameterTypes())
                        .noneMatch(type -> type.getName().equals("kotlin.coroutines.Continuation")),
                "The method is a Kotlin suspend function, so it could return before its work is done."
                        + " Remove suspend, and call runBlocking in its body");
        require(!Modifier.isStatic(declared.getModifiers()), "The method is static. Make it an instance method");
        require(
                declared.getReturnType() == void.class,
                "The method returns " + declared.getReturnType().getSimpleName()
                        + ". Return void, and only when the work is done");
        require(
                !AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(beanType, Async.class),
                "The method is @Async, so it would return before its work is done. Remove @Async");
        require(
                !AnnotatedElementUtils.hasAnnotation(declared, Scheduled.class),
                "The method is also @Scheduled, which runs it on every instance. Remove @Scheduled");
        this.bean = beans.getBean(beanName);
        require(
                !AopUtils.isCglibProxy(bean) || !Modifier.isFinal(declared.getModifiers()),
                "The method is final, so the bean's proxy cannot pass the call on. Remove final");
        this.invocable = AopUtils.selectInvocableMethod(declared, bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Returns a name that is the same on every instance, whatever proxies the bean has. */
    String name() {
        return beanName + "." + declared.getName();
    }

    int parameterCount() {
        return declared.getParameterCount();
    }

    /** Returns the type of the first parameter, with the type variables that the bean's class fixes. */
    ResolvableType parameter() {
        return ResolvableType.forMethodParameter(declared, 0, beanType);
    }

    /** Replaces the placeholders in an attribute, and then evaluates its expressions. */
    String resolve(String attribute) {
        // The bean factory's resolver may keep an unknown placeholder as text, which would become a queue's name.
        String value = String.valueOf(beans.resolveEmbeddedValue(attribute));
        String text = beans.getBean(Environment.class)
                .resolveRequiredPlaceholders(value)
                .strip();
        BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
        Object result = expressions == null ? text : expressions.evaluate(text, new BeanExpressionContext(beans, null));
        require(
                result instanceof Duration || (result != null && BeanUtils.isSimpleValueType(result.getClass())),
                "The expression " + text + " gives " + result + ". Make it give one text, number or duration");
        return String.valueOf(result).strip();
    }

    boolean isEnabled(String attribute) {
        String value = resolve(attribute);
        require(value.matches("(?i)true|false"), "enabled is \"" + value + "\". Use true or false");
        return Boolean.parseBoolean(value);
    }

    /** Returns the tags by which Spring's own observations identify a method. */
    KeyValues tags() {
        return KeyValues.of("code.namespace", beanType.getName(), "code.function", declared.getName());
    }

    /** Returns the bean that an attribute names, or {@code unset} if the attribute is empty. */
    <T> T reference(String attribute, Class<T> type, T unset) {
        String name = resolve(attribute);
        return name.isEmpty() ? unset : beans.getBean(name, type);
    }

    ConfigurableListableBeanFactory beans() {
        return beans;
    }

    /** Calls the method, with the argument if it has a parameter, and throws what it throws. */
    void invoke(Object argument) throws Exception {
        try {
            invocable.invoke(bean, parameterCount() == 0 ? new Object[0] : new Object[] {argument});
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        }
    }
}
