package io.kvorum.client;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;

/**
 * A view of a map that runs a check before each call, as do its key sets and other views. Applications keep such views in fields, so
 * a check at their creation is not enough.
 */
final class CheckedView implements InvocationHandler {
    private final Object target;
    private final Runnable check;

    private CheckedView(Object target, Runnable check) {
        this.target = target;
        this.check = check;
    }

    @SuppressWarnings("unchecked") // the proxy only forwards to the map
    static <K, V> NavigableMap<K, V> of(NavigableMap<K, V> map, Runnable check) {
        return (NavigableMap<K, V>) proxy(NavigableMap.class, map, check);
    }

    private static Object proxy(Class<?> type, Object target, Runnable check) {
        return Proxy.newProxyInstance(
                CheckedView.class.getClassLoader(), new Class<?>[] {type}, new CheckedView(target, check));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        check.run();
        try {
            Object result = method.invoke(target, arguments);
            Class<?> type = method.getReturnType();
            boolean isView = Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type);
            return isView ? proxy(type, result, check) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
