package com.acme.shop;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

public class Stacks {
    enum Currency { EUR, USD }

    static class Orders {
        static String find() { return Optional.<String>empty().get(); }
        static Currency currency() { return Currency.valueOf("XAU"); }
        static void convert() {
            try { currency(); } catch (RuntimeException e) { throw new IllegalStateException("Failed to convert message content", e); }
        }
        static void listen() {
            try { convert(); } catch (RuntimeException e) { throw new RuntimeException("Listener threw exception", e); }
        }
        static void price() { CompletableFuture.runAsync(() -> Integer.parseInt("12,50")).join(); }
        static void save() throws Exception {
            try (AutoCloseable c = () -> { throw new java.io.IOException("rollback failed", new Error("closed")); }) {
                throw new java.sql.SQLException("duplicate key value violates unique constraint \"orders_pkey\"\n  Detail: Key (id)=(4711) already exists.");
            }
        }
    }

    interface Step { void run() throws Exception; }

    static void show(String name, Step step) {
        try { step.run(); } catch (Exception e) { System.out.println("=== " + name); e.printStackTrace(System.out); }
    }

    public static void main(String[] args) {
        show("plain", Orders::find);
        show("wrapped", Orders::listen);
        show("async", Orders::price);
        show("suppressed", Orders::save);
    }
}
