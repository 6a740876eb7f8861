<?php
namespace App;

enum Rating: string { case G = 'G'; }
function route(array $flight) { return [$flight['origin'], $flight['dest']]; }
function year(int $year) {}
set_error_handler(fn($level, $text, $file, $line) => throw new \ErrorException($text, 0, $level, $file, $line));

foreach ([
    'key-origin' => fn($v) => route(['dest' => $v]),
    'key-dest' => fn($v) => route(['origin' => $v]),
    'argument' => fn($v) => year($v),
    'enum' => fn($v) => Rating::from($v),
    'date' => fn($v) => new \DateTime($v),
    'json' => fn($v) => json_decode($v, flags: JSON_THROW_ON_ERROR),
] as $name => $defect) {
    foreach (['MIA', 'soon', 'Blue Sky 2'] as $v) {
        try { $defect($v); } catch (\Throwable $e) { echo "=== $name\n$e\n"; }
    }
}
