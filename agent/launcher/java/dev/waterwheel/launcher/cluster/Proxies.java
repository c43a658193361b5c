package dev.waterwheel.launcher.cluster;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.Callable;

/** Puts code around an interface of Flink whose methods differ between versions. */
public final class Proxies {
    /** Is called in place of each method. */
    public interface Around {
        Object call(Method method, Object[] args, Callable<Object> flink) throws Exception;
    }

    private Proxies() {}

    public static <T> T wrap(Class<T> type, Object inner, Around around) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, args) -> around.call(method, args, () -> invoke(inner, method, args))));
    }

    private static Object invoke(Object inner, Method method, Object[] args) throws Exception {
        try {
            return method.invoke(inner, args);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error) {
                throw (Error) e.getCause();
            }
            throw (Exception) e.getCause();
        }
    }
}
