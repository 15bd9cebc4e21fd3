/// The rates that brokers have before a throttle replaces them.
package struct EarlierRates: Sendable {
    /// The values by broker, and by the name of the setting.
    var values: [Int32: [String: String]] = [:]

    package init() {}

    /// Those that have had a rate.
    package var brokers: Set<Int32> { Set(values.keys) }

    /// Adds the rates of further brokers; those of the `throttled` ones are not their earlier rates.
    package mutating func add(_ other: EarlierRates, except throttled: Set<Int32>) {
        values.merge(other.values.filter { !throttled.contains($0.key) }) { first, _ in first }
    }

    /// The rates in words that can be typed again; nil if there are none.
    package var text: String? {
        let brokers: [String] = values.sorted { $0.key < $1.key }.map { broker, rates in
            "broker \(broker) has " + rates.map { "\($0)=\($1)" }.sorted().joined(separator: " ")
        }
        return brokers.isEmpty ? nil : brokers.joined(separator: ", ")
    }

    /// The warning of a caller that will not put the rates back; nil if there are none.
    package var warning: String? {
        text.map {
            "the throttle replaces earlier rates, which you must set again afterwards: \($0)"
        }
    }
}
