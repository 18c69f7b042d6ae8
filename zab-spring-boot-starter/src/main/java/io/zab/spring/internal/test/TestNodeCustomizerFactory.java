package io.zab.spring.internal.test;

import io.zab.spring.AutoConfigureZab;
import java.util.List;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Spring's test framework finds this class through {@code spring.factories}, and calls it for every test class. */
final class TestNodeCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        return new TestNodeCustomizer(TestContextAnnotationUtils.hasAnnotation(testClass, AutoConfigureZab.class));
    }
}
