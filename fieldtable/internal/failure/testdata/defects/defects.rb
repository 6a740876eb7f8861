require 'date'
require 'json'

def route(flight) = [flight.fetch('origin'), flight.fetch('dest')]

{
  'key-origin' => ->(v) { route('dest' => v) },
  'key-dest' => ->(v) { route('origin' => v) },
  'nil' => ->(v) { {}[v].upcase },
  'number' => ->(v) { Integer(v) },
  'date' => ->(v) { Date.iso8601(v) },
  'json' => ->(v) { JSON.parse(v) }
}.each do |name, defect|
  ['MIA', 'soon', 'Blue Sky 2'].each do |v|
    defect.call(v)
  rescue StandardError => e
    puts "=== #{name}", e.full_message(highlight: false)
  end
end
