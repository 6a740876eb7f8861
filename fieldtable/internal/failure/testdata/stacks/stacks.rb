require "uri"

class Orders
  def find = {}.fetch(:customer)
  def parse = URI.parse("http://shop.example/a b")

  def convert
    parse
  rescue URI::Error
    raise ArgumentError, "cannot convert the message"
  end

  def price = [1].each { |n| n / 0 }
end

{ plain: :find, wrapped: :convert, block: :price }.each do |name, step|
  Orders.new.public_send(step)
rescue StandardError => e
  puts "=== #{name}", e.full_message(highlight: false)
end
