using System.Net.Sockets;

namespace Acme.Shop;

class Orders
{
    public static int Find() => new List<int>().First();

    public static async Task Connect()
    {
        await Task.Yield();
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", 1);
    }

    public static async Task Save()
    {
        try { await Connect(); }
        catch (Exception e) { throw new InvalidOperationException("An error occurred while saving. See the inner exception for details.", e); }
    }

    public static void Price() => Task.Run(() => int.Parse("12,5x")).Wait();

    public static void Open() => throw new System.ComponentModel.Win32Exception(2);
}

class Stacks
{
    static void Show(string name, Action step)
    {
        try { step(); } catch (Exception e) { Console.WriteLine($"=== {name}\n{e}"); }
    }

    static void Main()
    {
        Show("plain", () => Orders.Find());
        Show("wrapped", () => Orders.Save().GetAwaiter().GetResult());
        Show("async", Orders.Price);
        Show("code", Orders.Open);
    }
}
