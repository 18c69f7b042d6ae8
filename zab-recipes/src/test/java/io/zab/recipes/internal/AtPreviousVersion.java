package io.zab.recipes.internal;

import io.zab.recipes.internal.process.VersionGate;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Holds each new {@link ScriptedCluster} at the previous release's version of the mount, in this class and its nested classes. */
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@ExtendWith(AtPreviousVersion.Mode.class)
public @interface AtPreviousVersion {
    final class Mode implements BeforeAllCallback, AfterAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            ScriptedCluster.DEFAULT_VERSION.set(VersionGate.PREVIOUS_RELEASE);
        }

        @Override
        public void afterAll(ExtensionContext context) {
            ScriptedCluster.DEFAULT_VERSION.remove();
        }
    }
}
