package com.acme.shop;

import java.util.*;
import java.util.function.Consumer;
import tools.jackson.databind.*;
import tools.jackson.databind.json.JsonMapper;

public class Defects {
    enum Rating { G, R }
    record Film(String title, String genre, Integer year, Integer runtime, Rating rating, List<Integer> cast) {}

    static final JsonMapper MAPPER = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    static int read(String member, Object value) {
        Film film = MAPPER.readValue(MAPPER.writeValueAsString(Map.of(member, value)), Film.class);
        return film.title().length() + film.genre().length();
    }

    static void show(String name, Consumer<String> defect) {
        for (String v : List.of("MIA", "soon", "Blue Sky 2")) {
            try {
                defect.accept(v);
            } catch (RuntimeException e) {
                System.out.println("=== " + name);
                e.printStackTrace(System.out);
            }
        }
    }

    public static void main(String[] args) {
        show("null-title", v -> read("genre", v));
        show("null-genre", v -> read("title", v));
        show("jackson-year", v -> read("year", v));
        show("jackson-runtime", v -> read("runtime", v));
        show("jackson-enum", v -> read("rating", v));
        show("jackson-list", v -> read("cast", v.length() > 3 ? List.of(1, v) : List.of(v)));
        show("jackson-studio", v -> read("studio", v));
        show("jackson-budget", v -> read("budget", v));
        show("jackson-syntax", v -> MAPPER.readTree(v));
        show("number", v -> Integer.parseInt(v));
        show("date", v -> java.time.LocalDate.parse(v));
        show("uuid", v -> UUID.fromString(v));
    }
}
