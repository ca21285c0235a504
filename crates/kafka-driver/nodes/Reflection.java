package org.apache.kafka.controller;

import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Reaches Kafka's private members, and constructors whose unused parameters differ between versions. */
@SuppressWarnings("unchecked")
final class Reflection {
    /** Gives the argument for a parameter by its name, or null. */
    interface ByName { Object argument(String name); }

    private static final Map<List<Object>, AccessibleObject> MEMBERS = new HashMap<>();

    private Reflection() {}

    private static <M extends AccessibleObject & Member> M member(Object of, String name, int arity, Function<Class<?>,
            M[]> all) {
        return (M) MEMBERS.computeIfAbsent(List.of(of.getClass(), name, arity), key -> {
            for (Class<?> type = of.getClass(); type != null; type = type.getSuperclass()) {
                for (M it : all.apply(type)) {
                    boolean fits = it.getName().equals(name) && (arity < 0 || ((Method) it)
                        .getParameterCount() == arity);
                    if (fits && it.trySetAccessible()) return it;
                }
            }
            throw new LinkageError(of.getClass() + " has no " + name);
        });
    }

    static <T> T unchecked(Callable<T> work) {
        try {
            return work.call();
        } catch (IllegalArgumentException misfit) {
            throw new LinkageError(misfit.toString());
        } catch (Exception thrown) {
            throw new IllegalStateException(thrown);
        }
    }

    static <T> T get(Object of, String field) {
        return (T) unchecked(() -> member(of, field, -1, Class::getDeclaredFields).get(of));
    }

    static void set(Object of, String field, Object value) throws IllegalAccessException {
        member(of, field, -1, Class::getDeclaredFields).set(of, value);
    }

    static <T> T call(Object of, String method, Object... arguments) {
        return (T) unchecked(() -> member(of, method, arguments.length, Class::getDeclaredMethods)
            .invoke(of, arguments));
    }

    /** Calls the longest constructor. Each parameter gets the first of {@code parts} that fits, or else nothing. */
    static <T> T make(Class<T> type, Object... parts) {
        var longest = (Constructor<T>) MEMBERS.computeIfAbsent(List.of(type), key ->
            Collections.max(List.of(type.getDeclaredConstructors()),
                Comparator.comparingInt(Constructor::getParameterCount)));
        longest.setAccessible(true);
        Object[] arguments = Arrays.stream(longest.getParameters()).map(parameter -> {
            Class<?> wanted = MethodType.methodType(parameter.getType()).wrap().returnType();
            for (Object part : parts) {
                Object argument = part instanceof ByName named ? named.argument(parameter.getName()) : part;
                if (wanted.isInstance(argument)) return argument;
            }
            return wanted == Option.class ? Option.empty() : wanted == Optional.class ? Optional.empty() : null;
        }).toArray();
        return unchecked(() -> longest.newInstance(arguments));
    }

    /** An implementation whose methods only pass on their arguments, if they have any. */
    static <T> T proxy(Class<T> type, Consumer<Object[]> handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
                (self, method, arguments) -> {
            if (method.isDefault()) return InvocationHandler.invokeDefault(self, method, arguments);
            if (arguments != null) handler.accept(arguments);
            Class<?> result = method.getReturnType();
            return result == int.class ? (Object) 0 : result == boolean.class ? (Object) false : null;
        }));
    }

    /** The content of Java's Optional or Scala's Option, or null. */
    static <T> T inside(Object it) {
        return (it instanceof Optional<?> ? (Optional<T>) it : OptionConverters.toJava((Option<T>) it)).orElse(null);
    }

    /** The elements of a collection of Java or Scala. */
    static <T> Collection<T> each(Object it) {
        return it instanceof Collection<?> ? (Collection<T>) it
            : CollectionConverters.asJavaCollection((scala.collection.Iterable<T>) it);
    }
}
