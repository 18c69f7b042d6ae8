package io.zab.spring;

import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method on a schedule, once in the cluster for each occurrence.
 *
 * <p>The method returns void, and takes no parameter or a {@link JobRun}. An exception fails that run only. Set either
 * {@link #cron} or {@link #fixedRate}. All attributes may contain {@code ${...}} placeholders.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ZabScheduled {
    /** The job's name in the cluster. The default is {@code bean.method}, so renaming either makes a new job. */
    String name() default "";

    /** A {@linkplain io.zab.embedded.Cron cron expression}, or {@code -} if this instance should not run the job. */
    String cron() default "";

    /** The time zone of the cron expression. The default is UTC, because the zones of the instances may differ. */
    String zone() default "";

    /** The period with its unit, such as {@code 30s} or {@code PT5M}. */
    String fixedRate() default "";

    /** The name of a {@link JobOptions} bean. */
    String options() default "";
}
