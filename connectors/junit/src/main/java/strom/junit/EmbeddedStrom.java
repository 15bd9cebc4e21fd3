package strom.junit;

import org.junit.jupiter.api.extension.ExtendWith;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives the tests of a class a Kafka broker, which they take as a parameter of type {@link Strom}.
 *
 * <p>Each test has a new broker, unless the constructor or a {@code @BeforeAll} method takes it. In
 * a test of Spring, the broker belongs to the application context, and its address is the property
 * {@code spring.kafka.bootstrap-servers}.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(StromExtension.class)
public @interface EmbeddedStrom {
    /** The topics that exist at the start. */
    String[] topics() default {};

    /** The number of partitions of these topics, and the default for others. */
    int partitions() default 1;

    /** The number of brokers. Of three or more, any one can fail. */
    int brokers() default 1;

    /** Settings of the brokers, such as {@code "auto.create.topics.enable=false"}. */
    String[] settings() default {};

    /** The users, such as {@code "ann=secret"}. Clients must then log in by SCRAM or PLAIN. */
    String[] users() default {};

    /** All that the users may do, such as {@code "ann producer topic=orders"}. */
    String[] acls() default {};

    /** Whether the brokers serve the schema registry and the HTTP API at {@link Strom#url}. */
    boolean http() default false;
}
