package io.zab;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Gives a record of a sealed interface the number that {@link Codec#records} stores in place of its name. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Tag {
    /** The number, 1 to 65535. It must be unique within the sealed interface and must never be reused. */
    int value();

    /** The mount version that introduced this record. It is not proposed before that version is active. */
    int since() default 1;
}
