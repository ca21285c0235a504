package org.apache.kafka.controller;

import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Reaches Kafka's private members, and constructors whose unused parameters differ between versions. */
@SuppressWarnings("unchecked")
final class Reflection {
    /** Gives the argument for a parameter by its name, or null. */
    interface ByName { Object argument(String name); }

    private static final Map<List<Object>, AccessibleObject> MEMBERS = new HashMap<>();

    private static final Map<List<Object>, Optional<Method>> LONGEST = new HashMap<>();
    /** The types of the parameters that the simulated code never uses. Any other one must get an argument. */
    private static final Set<String> UNUSED = Set.of("ClientQuotaManager", "ClientRequestQuotaManager",
        "ControllerMutationQuotaManager", "InetAddress", "KafkaPrincipal");

    private Reflection() {}

    /** A class stands for itself, so that static members are found. */
    private static Class<?> classOf(Object of) { return of instanceof Class<?> type ? type : of.getClass(); }

    /** The class from the first of these packages that has it. */
    static Class<?> type(String name, String... packages) {
        for (String it : packages) {
            Class<?> found = Class.forName(Reflection.class.getModule(), it + "." + name);
            if (found != null) return found;
        }
        throw new LinkageError("there is no class " + name);
    }

    private static Optional<Method> longest(Object of, String name) {
        return LONGEST.computeIfAbsent(List.of(classOf(of), name), key ->
            Arrays.stream(classOf(of).getDeclaredMethods())
                .filter(it -> it.getName().equals(name) && it.trySetAccessible())
                .max(Comparator.comparingInt(Method::getParameterCount)));
    }

    private static Method required(Object of, String name) {
        return longest(of, name).orElseThrow(() -> new LinkageError(classOf(of) + " has no " + name));
    }

    static boolean has(Object of, String method) { return longest(of, method).isPresent(); }

    private static <M extends AccessibleObject & Member> M member(Object of, String name, int arity, Function<Class<?>,
            M[]> all) {
        return (M) MEMBERS.computeIfAbsent(List.of(classOf(of), name, arity), key -> {
            for (Class<?> type = classOf(of); type != null; type = type.getSuperclass()) {
                for (M it : all.apply(type)) {
                    boolean fits = it.getName().equals(name) && (arity < 0 || ((Method) it)
                        .getParameterCount() == arity);
                    if (fits && it.trySetAccessible()) return it;
                }
            }
            throw new LinkageError(classOf(of) + " has no " + name);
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

    /** Calls the longest constructor. Each parameter gets the first of {@code parts} that fits. */
    static <T> T make(Class<T> type, Object... parts) {
        var longest = (Constructor<T>) MEMBERS.computeIfAbsent(List.of(type), key ->
            Collections.max(List.of(type.getDeclaredConstructors()),
                Comparator.comparingInt(Constructor::getParameterCount)));
        longest.setAccessible(true);
        return unchecked(() -> longest.newInstance(arguments(longest, parts)));
    }

    /** Calls the longest method of this name, with arguments as for {@link #make}. */
    static <T> T invoke(Object of, String name, Object... parts) {
        Method method = required(of, name);
        return (T) unchecked(() -> method.invoke(of, arguments(method, parts)));
    }

    /** Calls a method of Scala, whose further parameters have defaults. */
    static void callWithDefaults(Object of, String name, Object... first) {
        Object[] all = Arrays.copyOf(first, required(of, name).getParameterCount());
        for (int i = first.length; i < all.length; i++) all[i] = call(of, name + "$default$" + (i + 1));
        call(of, name, all);
    }

    /** Calls the constructor that takes exactly these arguments. */
    static <T> T construct(Class<T> type, Object... arguments) {
        var fitting = (Constructor<T>) MEMBERS.computeIfAbsent(List.of(type, arguments.length), key ->
            Arrays.stream(type.getConstructors())
                .filter(it -> it.getParameterCount() == arguments.length && IntStream.range(0, arguments.length)
                    .allMatch(i -> boxed(it.getParameterTypes()[i]).isInstance(arguments[i])))
                .findAny().orElseThrow(() -> new LinkageError(type + " has no fitting constructor")));
        return unchecked(() -> fitting.newInstance(arguments));
    }

    private static Class<?> boxed(Class<?> type) {
        return type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
    }

    private static Object[] arguments(Executable of, Object... parts) {
        return Arrays.stream(of.getParameters()).map(parameter -> {
            Class<?> wanted = boxed(parameter.getType());
            for (Object part : parts) {
                Object argument = part instanceof ByName named ? named.argument(parameter.getName()) : part;
                if (wanted.isInstance(argument)) return argument;
            }
            if (wanted == Option.class) return Option.empty();
            if (wanted == Optional.class) return Optional.empty();
            if (UNUSED.contains(wanted.getSimpleName())) return null;
            throw new LinkageError(of.getName() + " has the unknown parameter " + parameter);
        }).toArray();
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
