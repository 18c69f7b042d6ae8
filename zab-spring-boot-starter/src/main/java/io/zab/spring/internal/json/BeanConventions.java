package io.zab.spring.internal.json;

import java.io.Serial;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/** Restores the property names of Jackson 2 for classes without annotations, where those of Jackson 3 lose a value. */
final class BeanConventions extends NopAnnotationIntrospector {
    @Serial
    private static final long serialVersionUID = 1;

    private static final Pattern ACCESSOR = Pattern.compile("(get|is|set)(.+)");
    private static final Pattern CAPITALS = Pattern.compile("(\\p{Lu}{2,})(.*)");

    /** Jackson 3 ignores {@code getxCoord()}, and does not link {@code getURL()} to the field {@code url}. */
    @Override
    public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
        if (!(member instanceof AnnotatedMethod method)
                || member.getDeclaringClass().isRecord()) {
            return null;
        }
        Class<?> type = member.getDeclaringClass();
        String base = baseName(method.getAnnotated());
        if (base.isEmpty()) {
            return null;
        } else if (!Character.isUpperCase(base.charAt(0))) {
            // JavaBeans keeps the first letter only before a capital, so issued() and setup() are no accessors.
            return base.length() > 1 && Character.isUpperCase(base.charAt(1)) && hasField(type, base) ? base : null;
        }
        if (!(config instanceof DeserializationConfig)
                || !CAPITALS.matcher(base).matches()
                || hasField(type, base)
                || hasMethod(type, "set" + base)
                || accessors(type, 0, base).size() > 1) {
            return null;
        }
        List<String> names = new ArrayList<>();
        accessors(type, 1, base).forEach(setter -> names.add(StringUtils.uncapitalize(setter)));
        ReflectionUtils.doWithFields(type, field -> names.add(field.getName()));
        return names.stream().filter(base::equalsIgnoreCase).findFirst().orElse(null);
    }

    /** Returns the spellings of a name among the public getters, or setters if {@code parameters} is 1. */
    private static List<String> accessors(Class<?> type, int parameters, String name) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == parameters)
                .map(BeanConventions::baseName)
                .filter(name::equalsIgnoreCase)
                .distinct()
                .toList();
    }

    /** Accepts both spellings of a getter with leading capitals: {@code getETag()} gave "etag", and now gives "ETag". */
    @Override
    public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated annotated) {
        if (!(annotated instanceof AnnotatedMember member)) {
            return null;
        }
        String name = switch (member) {
            case AnnotatedMethod method -> baseName(method.getAnnotated());
            case AnnotatedParameter _ -> config.getAnnotationIntrospector().findImplicitPropertyName(config, member);
            default -> member.getName();
        };
        if (name == null) {
            return null;
        }
        Class<?> type = member.getDeclaringClass();
        List<String> getters = accessors(type, 0, name);
        String base = getters.size() == 1 ? getters.getFirst() : StringUtils.capitalize(name);
        String lower = lowerCased(base);
        boolean spellingsAreProperties =
                getters.size() > 1 || (!name.equals(lower) && hasField(type, name) && hasField(type, lower));
        if (spellingsAreProperties || !CAPITALS.matcher(base).matches()) {
            return null;
        }
        return Stream.of(base, lower)
                .map(alias -> PropertyName.construct(translate(config, member, alias)))
                .toList();
    }

    private static String translate(MapperConfig<?> config, AnnotatedMember member, String name) {
        JsonNaming naming = AnnotationUtils.findAnnotation(member.getDeclaringClass(), JsonNaming.class);
        PropertyNamingStrategy strategy = naming == null
                ? config.getPropertyNamingStrategy()
                : ClassUtils.hasConstructor(naming.value()) ? BeanUtils.instantiateClass(naming.value()) : null;
        return strategy == null
                ? name
                : switch (member) {
                    case AnnotatedField field -> strategy.nameForField(config, field, name);
                    case AnnotatedMethod method -> strategy.nameForSetterMethod(config, method, name);
                    case AnnotatedParameter parameter -> strategy.nameForConstructorParameter(config, parameter, name);
                    default -> name;
                };
    }

    /** Returns what follows the prefix of a getter or setter, or an empty string for any other method. */
    private static String baseName(Method method) {
        Matcher name = ACCESSOR.matcher(method.getName());
        boolean isAccessor = name.matches()
                && method.getParameterCount() == (name.group(1).equals("set") ? 1 : 0)
                && (!name.group(1).equals("is") || ClassUtils.isAssignable(Boolean.class, method.getReturnType()));
        return isAccessor ? name.group(2) : "";
    }

    private static String lowerCased(String base) {
        Matcher name = CAPITALS.matcher(base);
        return name.matches() ? name.group(1).toLowerCase(Locale.ROOT) + name.group(2) : base;
    }

    private static boolean hasField(Class<?> type, String name) {
        return ReflectionUtils.findField(type, name) != null;
    }

    private static boolean hasMethod(Class<?> type, String name) {
        return Stream.of(type.getMethods()).anyMatch(method -> method.getName().equals(name));
    }
}
