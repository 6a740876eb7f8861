<?php
namespace App\Shop;

class Orders
{
    public function find(): void { throw new \OutOfBoundsException('Order 4711 not found'); }
    public function parse(): void { json_decode('{"total": ', flags: JSON_THROW_ON_ERROR); }
    public function convert(): void
    {
        try { $this->parse(); } catch (\Throwable $e) { throw new \RuntimeException('Handling failed', 0, $e); }
    }
    public function price(): void { array_map(fn ($n) => intdiv($n, 0), [1]); }
}

foreach (['plain' => 'find', 'wrapped' => 'convert', 'closure' => 'price'] as $name => $step) {
    try { (new Orders())->$step(); } catch (\Throwable $e) { echo "=== $name\n$e\n"; }
}
