/// Validates the records of a produced batch: their encoding, keys, timestamps and offset deltas.
///
/// `read` can be called with one piece after another, so a compressed batch need not be expanded all at once. Records
/// that break a rule are collected with their indexes, and `finish` reports them together.
struct RecordInspection {
    private let count: Int
    private let baseTimestamp: Int64
    private let isCompressed: Bool
    private let isStamped: Bool
    private let requiresKeys: Bool
    private let requiresValues: Bool
    private let keyFilter: PartitionKeyFilter?
    /// Whether no record can pass by the quick test.
    private let judgesAll: Bool
    private let keepsTimestamps: Bool
    private let oldest: Int64
    private let newest: Int64
    private var index = 0
    private var maxTimestamp: Int64 = -1
    private var problems: [RecordProblem] = []

    init(of header: RecordBatchHeader, by rules: BatchRules, now: Int64) {
        count = Int(header.recordCount)
        baseTimestamp = header.baseTimestamp
        isCompressed = header.attributes.isCompressed
        isStamped = header.attributes.usesLogAppendTime
        requiresKeys = rules.requiresKeys
        requiresValues = rules.requiresValues
        keyFilter = rules.keyFilter
        judgesAll = header.attributes.usesLogAppendTime || rules.keyFilter != nil
        keepsTimestamps = rules.timestampType == .createTime
        let (oldest, isTooOld) = now.subtractingReportingOverflow(rules.timestampBeforeMaxMs)
        let (newest, isTooNew) = now.addingReportingOverflow(rules.timestampAfterMaxMs)
        self.oldest = isTooOld || !keepsTimestamps ? .min : oldest
        self.newest = isTooNew || !keepsTimestamps ? .max : newest
    }

    /// Reads records from the front of the bytes.
    ///
    /// - Parameters:
    ///   - bytes: the bytes that follow the records already read.
    ///   - moreFollows: whether the last record may be incomplete, because its rest comes in the next call.
    ///   - schemas: the schemas that the records must use; nil to skip this check.
    /// - Returns: the number of bytes consumed.
    /// - Throws: ``RecordBatchError/undecodableRecord(index:)`` or ``RecordBatchError/unknownSchema``.
    mutating func read(
        _ bytes: RawSpan, moreFollows: Bool, of schemas: KnownSchemas?
    ) throws(RecordBatchError) -> Int {
        // The two calls are inlined as separate loops, so topics without schemas pay for no check per record.
        guard let schemas else { return try read(bytes, moreFollows: moreFollows) { _ in true } }
        let shortcut = schemas.shortcut
        return try read(bytes, moreFollows: moreFollows) {
            shortcut.passes($0, in: bytes) || schemas.passes($0, in: bytes)
        }
    }

    @inline(__always) private mutating func read(
        _ bytes: RawSpan, moreFollows: Bool, passes: (RecordCursor.Layout) -> Bool
    ) throws(RecordBatchError) -> Int {
        var cursor = RecordCursor(bytes)
        var index = index
        var maxTimestamp = maxTimestamp
        while index < count {
            if moreFollows, cursor.isCutOff { break }
            guard let record = cursor.next() else { throw .undecodableRecord(index: index) }
            guard passes(record) else { throw .unknownSchema }
            let timestamp = baseTimestamp &+ record.timestampDelta
            if timestamp > maxTimestamp { maxTimestamp = timestamp }
            let isPlain =
                timestamp >= oldest && timestamp <= newest && timestamp != -1 && !judgesAll
                && (!requiresKeys || record.keyCount >= 0)
                && (record.valueCount >= 0 || !requiresValues)
                && (!isCompressed || record.offsetDelta == index)
            if !isPlain { judge(record, in: bytes, timestamp, at: index) }
            index &+= 1
        }
        self.index = index
        self.maxTimestamp = maxTimestamp
        guard index < count || cursor.remaining == 0 else { throw .undecodableRecord(index: count) }
        return bytes.byteCount - cursor.remaining
    }

    /// Judges the batch when all bytes were read.
    ///
    /// - Returns: the largest timestamp among its records, at least -1.
    /// - Throws: ``RecordBatchError/undecodableRecord(index:)`` if records are missing, or
    ///   ``RecordBatchError/records(_:)``.
    func finish() throws(RecordBatchError) -> Int64 {
        guard index == count else { throw .undecodableRecord(index: index) }
        guard problems.isEmpty else { throw .records(problems) }
        return maxTimestamp
    }

    /// Applies the exact rules to a record that has failed the quick test, and notes its problem if it has one.
    @inline(never) private mutating func judge(
        _ record: RecordCursor.Layout, in bytes: RawSpan, _ timestamp: Int64, at index: Int
    ) {
        guard problems.count < RecordProblem.maxNamed,
            let reason = reason(record, in: bytes, timestamp, at: index)
        else { return }
        problems.append(RecordProblem(index: Int32(truncatingIfNeeded: index), reason: reason))
    }

    /// Why the record is not taken; nil if it is.
    private func reason(
        _ record: RecordCursor.Layout, in bytes: RawSpan, _ timestamp: Int64, at index: Int
    ) -> RecordProblem.Reason? {
        if requiresKeys, record.keyCount < 0 { return .keyMissing }
        if requiresValues, record.valueCount < 0 { return .valueMissing }
        if let keyFilter, record.keyCount >= 0 {
            let key: RawSpan = bytes.extracting(record.keyStart..<record.keyStart + record.keyCount)
            if !keyFilter.has(key) { return keyFilter.problem(ofMisplaced: key) }
        }
        if isCompressed, record.offsetDelta != index {
            return .wrongOffsetDelta(record.offsetDelta)
        }
        guard keepsTimestamps, timestamp != -1 else { return isStamped ? .alreadyStamped : nil }
        return timestamp < oldest || timestamp > newest ? .timestampOutOfRange(timestamp) : nil
    }
}
