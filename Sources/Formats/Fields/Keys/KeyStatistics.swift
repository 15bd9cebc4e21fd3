package import KafkaProtocol

/// The forms of the keys that somebody has read in a stretch of a partition.
package struct KeyStatistics: Sendable {
    package let partition: Int32
    package let partitionCount: Int
    package private(set) var forms: KeyForms = KeyForms()
    /// The offset after the last key.
    package private(set) var end: Int64 = 0
    private let keyFilter: PartitionKeyFilter?

    /// The keys that `keyFilter` does not have are moved keys of a rescaling, and are not noted.
    package init(
        partition: Int32, of partitionCount: Int, only keyFilter: PartitionKeyFilter? = nil
    ) {
        self.keyFilter = keyFilter
        self.partition = partition
        self.partitionCount = partitionCount
    }

    /// Notes the key of a record; its form is nil if it was not examined.
    package mutating func add(_ key: RawSpan, _ form: KeyForm?, at offset: Int64) {
        guard keyFilter?.has(key) != false else { return }
        forms.note(form, KeyTraits(of: key, form, in: partition, of: partitionCount))
        forms.noteSpellings(in: key, form)
        end = max(end, offset + 1)
    }
}
