package io.zab.spring.internal.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.io.Serial;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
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
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/** Restores the conventions of Jackson 2 for classes without annotations, where those of Jackson 3 lose a value. */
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
            return hasField(type, base) ? base : null;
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

    /**
     * Jackson 3 prefers a constructor with parameters, which may change them. This keeps a class that can be filled
     * after its public default constructor from being created that way.
     */
    @Override
    public JsonCreator.@Nullable Mode findCreatorAnnotation(MapperConfig<?> config, Annotated annotated) {
        if (!(annotated instanceof AnnotatedConstructor candidate) || candidate.getParameterCount() < 2) {
            return null;
        }
        Constructor<?> constructor = candidate.getAnnotated();
        Class<?> type = constructor.getDeclaringClass();
        boolean unneeded = !type.isRecord()
                && ClassUtils.hasConstructor(type)
                && Stream.of(constructor.getParameters())
                        .allMatch(each -> each.isNamePresent()
                                && each.getAnnotations().length == 0
                                && isSettableOrUnwritten(type, each.getName()));
        return unneeded ? JsonCreator.Mode.DISABLED : null;
    }

    private static boolean isSettableOrUnwritten(Class<?> type, String name) {
        Field field = ReflectionUtils.findField(type, name);
        if (field != null && Modifier.isPublic(field.getModifiers())) {
            return !Modifier.isFinal(field.getModifiers());
        }
        return hasMethod(type, "set" + StringUtils.capitalize(name))
                || (field == null
                        && Stream.of(type.getMethods())
                                .noneMatch(each -> baseName(each).equalsIgnoreCase(name)));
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
