package import KafkaProtocol

/// A place at which a page does not simply continue the last one, or may lack a record.
package struct ScanGap {
    /// What has happened to the partition, by its name in the API.
    package enum Reason: String {
        /// Retention or a request has deleted the records at the cursor.
        case deleted
        /// Its log may have lost its end.
        case lost
        /// It could not be read for the first page.
        case late
        /// The filter could not read the fields of a record.
        case undecodable
    }

    package let reason: Reason
    package let partition: Int32
    /// Where the cursor was.
    let from: Offset
    /// Where the page goes on, or the record that cannot be decoded.
    package let to: Offset

    /// The explanation for people.
    package var message: String {
        switch reason {
        case .deleted:
            "the records before offset \(to) were deleted while the cursor was at offset \(from)"
        case .lost where to < from:
            "the partition has lost records, so the cursor goes back from offset \(from) to \(to)"
        case .lost: "the partition may have lost records; the cursor stays at offset \(from)"
        case .undecodable:
            "the filter leaves out records that cannot be decoded, such as that at offset \(to)"
        case .late:
            "the partition was not read for the first page, so it begins by the timestamps of its records"
        }
    }
}
