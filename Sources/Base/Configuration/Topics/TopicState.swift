/// What the controller has noted about a topic.
///
/// It is stored among the topic's overrides, under names that are no settings. So clients neither see nor change it, and
/// a node of an earlier version keeps it without knowing it.
package struct TopicState: Sendable, Equatable {
    /// The number of the deletion for which the topic is closed to producers, until its lake table has all records.
    package var closing: Int64?
    /// What the last key audit of the topic's keys has found.
    package var divergedKeys: DivergedKeys = DivergedKeys()
    /// Whether a dropped lake table of the topic had erased rows; it lasts until the next table's first commit.
    package private(set) var hadErasures: Bool = false
    /// Nil unless a rescaling of the topic was ever begun.
    package var scaling: TopicScaling?
    /// Nil unless rows of the topic were ever deleted.
    package private(set) var deletedRows: DeletedRows?
    /// When a merged table began to expire rows, in milliseconds since 1970; the rows that it had then count as changed at that time.
    package private(set) var expiryStartMs: Int64?

    /// The names of the overrides.
    package static let closingName: String = "strom.closing"
    package static let divergedKeysName: String = "strom.keys.diverged"
    package static let mergedTableName: String = "strom.merge.into"
    package static let attemptName: String = "strom.rescaling"
    static let epochName: String = "strom.rescaling.epoch"
    private static let erasedName: String = "strom.erased"
    private static let expiryStartName: String = "strom.merge.expiry.start"
    /// These are followed by a number.
    static let stepPrefix: String = "strom.rescaled."
    static let resumptionPrefix: String = "strom.merge.resumed."
    static let skippedPrefix: String = "strom.merge.skipped."
    static let passPrefix: String = "strom.merge.pass."

    init(_ overrides: [String: String] = [:]) {
        closing = overrides[Self.closingName].flatMap { Int64($0) }
        divergedKeys = DivergedKeys(overrides[Self.divergedKeysName])
        hadErasures = overrides[Self.erasedName] != nil
        scaling = TopicScaling(overrides: overrides)
        deletedRows = DeletedRows(overrides: overrides)
        expiryStartMs = overrides[Self.expiryStartName].flatMap { Int64($0) }
    }

    /// A new value for one part of the state.
    package enum Change {
        case closing(Int64?)
        case divergedKeys(DivergedKeys)
        case hadErasures(Bool)
        case expiryStart(milliseconds: Int64?)
        case attempt(TopicScaling.Attempt?)
        case firstEpoch(Int32)
        case step(TopicScaling.Step)
        case resumption(MergeInput.Resumption, partition: Int32)
        case skipped(SkippedChanges?, partition: Int32)
        case pass(offset: Int64, partition: Int32)

        /// The override that stores it; a nil value removes that override.
        package var override: (name: String, value: String?) {
            switch self {
            case .closing(let number): (closingName, number.map { "\($0)" })
            case .divergedKeys(let keys): (divergedKeysName, keys.text)
            case .hadErasures(let isTrue): (erasedName, isTrue ? "true" : nil)
            case .expiryStart(let time): (expiryStartName, time.map { "\($0)" })
            case .attempt(let attempt): (attemptName, attempt?.text)
            case .firstEpoch(let epoch): (epochName, "\(epoch)")
            case .step(let step): ("\(stepPrefix)\(step.children.upperBound)", step.text)
            case .resumption(let new, let partition): ("\(resumptionPrefix)\(partition)", new.text)
            case .skipped(let new, let partition): ("\(skippedPrefix)\(partition)", new?.text)
            case .pass(let offset, let partition): ("\(passPrefix)\(partition)", "\(offset)")
            }
        }
    }
}
