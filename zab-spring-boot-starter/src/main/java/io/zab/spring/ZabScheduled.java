package io.zab.spring;

import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method on a schedule, once in the cluster for each occurrence.
 *
 * <p>The method returns void, and takes no parameter or a {@link JobRun}. An exception fails that run only. Set one of
 * {@link #cron}, {@link #fixedRate} and {@link #fixedDelay}. All attributes may contain {@code ${...}} placeholders and
 * {@code #{...}} expressions.
 *
 * <p>Each repetition of the annotation is a job of its own, so their runs may overlap. The default names of the second
 * and later ones end in {@code .2}, {@code .3} and so on.
 *
 * <p>Declare a lazy bean by its class. If its {@code @Bean} method returns an interface that hides the annotations, the
 * methods do not run, and creating the bean fails.
 *
 * <p>The {@code TaskDecorator} beans that Spring Boot gives its scheduler wrap each call. If one throws or does
 * not run its task, the call fails, unless {@code zab.tasks.require-decorators} is false.
 *
 * <p>When zab interrupts a call, its open transactions roll back, even if the method returns normally. To record
 * progress, catch the interrupt and use a new transaction.
 *
 * <p>A transaction that begins after the interrupt commits, including one that returns early with the interrupt status
 * set. To abandon it, throw an unchecked exception. It rolls back if it consumes the interrupt, as a wait that throws
 * {@code InterruptedException} does. Spring Batch therefore rolls back its current chunk, records the failure, and can
 * restart the batch. For a transaction that is open at the interrupt, Spring may log "Application exception overridden
 * by commit exception".
 *
 * <p>A decorator may pass the task to another thread, which must begin it within 5 s. zab waits for its end, but cannot
 * interrupt that thread.
 *
 * <p>With {@code zab.tasks.require-decorators=false}, calls run without a decorator that fails, and the starter logs
 * one warning. They still fail if it cannot begin its transaction, or may have failed to commit it: it throws after it
 * ran the method in a transaction, or reports a database error after the method.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Repeatable(ZabScheduled.List.class)
public @interface ZabScheduled {
    /** The job's name in the cluster. The default is {@code bean.method}, so renaming either makes a new job. */
    String name() default "";

    /** A {@linkplain io.zab.embedded.Cron cron expression}, or {@code -} if this instance should not run the job. */
    String cron() default "";

    /** The time zone of the cron expression. The default is UTC, because the zones of the instances may differ. */
    String zone() default "";

    /** The period with its unit, such as {@code 30s} or {@code PT5M}. Runs start at its multiples in UTC. */
    String fixedRate() default "";

    /** The time from the end of a run on any instance to the start of the next, with its unit. */
    String fixedDelay() default "";

    /** How long this instance waits after its start before it runs the job, with its unit. Others may run it meanwhile. */
    String initialDelay() default "";

    /** The name of a {@link JobOptions} bean. */
    String options() default "";

    /** Whether this instance runs the job: {@code true} or {@code false}. */
    String enabled() default "true";

    /** Holds the annotations of a method that has several. */
    @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
    @Retention(RetentionPolicy.RUNTIME)
    @Documented
    @interface List {
        /** The annotations. */
        ZabScheduled[] value();
    }
}
