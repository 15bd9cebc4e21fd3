package import Bytes
package import ClusterMetadata
package import Configuration
package import Encoding
package import Fields
package import KafkaClient
package import KafkaMessages
package import KafkaProtocol
package import KeyedTables
package import LakeColumns
package import SchemaClient
package import SchemaFormats
package import SchemaRegistry
package import Spooling
package import Syscalls

/// A topic as one version of the cluster's metadata has it.
package typealias TableTopic = (
    image: TopicImage, overrides: [String: String], configuration: TopicConfiguration,
    modes: ColumnModes, lakeTable: LakeTable?, joinsColumns: Bool
)

/// Everything that a ``TableReader`` reads of one topic, under the permissions and quotas of its caller.
///
/// In a broker it is a Kafka client and the broker's services. Tests keep it all in memory.
package protocol TableSource: AnyObject {
    /// Waits for the answer to a fetch; it asks its argument whether there is memory for so many bytes.
    typealias PendingFetch = (@escaping (Int) -> Bool) throws -> FetchedRecords

    var caller: any TableCaller { get }
    /// The paths of the topic's masked fields.
    var masks: [[String]] { get }
    var wallTime: Timestamp { get }
    /// For a merged table, the topic to which its producers write.
    var inputName: String? { get }
    /// Why the rows of a merged table may be stale; nil unless a job that keeps them current is paused.
    var pauseOfRows: String? { get }
    /// The listeners at which a writer can bootstrap, as a table's description shows them.
    var listeners: [JSON] { get }

    /// Fetches the topic's present leaders.
    func leaders() throws -> any TableLeaders
    /// Returns the id of the topic that the last requests have reached under this name.
    func topicID() throws -> Uuid
    /// Fetches committed records; it throws `ClientError.refused(.offsetOutOfRange, …)` for an offset outside the log.
    ///
    /// It stops at an open transaction, unless it is `passing` over all that lie before the reader's end.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int, maxWaitMs: Int32,
        reusing spare: SpareFrame?, passing: PassedTransactions?, admits: @escaping (Int) -> Bool
    ) throws -> FetchedRecords
    /// Begins a long poll, which holds no thread; it returns only if the caller may not have one.
    ///
    /// Otherwise it throws to unwind the reader, and answers the caller by `resume` when the fetch has ended.
    func suspend(
        fetching partition: Int32, from offset: Offset, maxBytes: Int, maxWaitMs: Int32,
        resume: @escaping (PendingFetch) throws -> PartitionPage
    ) throws
    /// Returns the offset, at most `end`, below which a log still has the records that it had in an earlier version.
    func sharedEnd(of partition: Int32, before end: Offset, in version: LogVersion) throws -> Offset
    /// Asks a partition's leader for its size and for how far it is compacted; `withWrites`, also for its acknowledged writes.
    func describe(_ partition: Int32, withWrites: Bool) throws -> DescribeTableResponse.Partitions
    /// Asks one broker the same about all partitions that it leads.
    func describe(at leader: Int32, withWrites: Bool) throws -> DescribeTableResponse

    /// Asks the key index of one partition's leader.
    func ask(_ request: LookUpKeysRequest, in partition: Int32) throws -> LookUpKeysResponse
    /// Asks the key indexes of all leaders; with a partitioner, each gets only the keys of its partitions.
    func askLeaders(_ request: LookUpKeysRequest, partitioner: KeyPartitioner?) throws
        -> [LookUpKeysResponse]
    /// Opens the current version of a lake table; nil if the broker has no lake.
    ///
    /// If it `isImpatient`, its reads fail instead of waiting for a slow store.
    func snapshot(of table: LakeTable, isImpatient: Bool) throws -> (any LakeSnapshot)?

    /// Returns the schema registry, and a number that changes with its contents.
    ///
    /// With `mayLag` it may lack the newest schemas, which saves a request to another broker.
    func registry(mayLag: Bool) throws -> (schemas: RecordSchemas, revision: Int)
    /// Lets a supplier find the schemas of the topic's keys or values.
    func connect(
        _ supplier: SubjectSupplier, for part: RecordPart, to registry: RecordSchemas, mapping: Int)
    /// Returns the versions of all subjects that have one of these schemas; nil if an id may mean several schemas.
    func lineages(ofSchemas ids: [Int32], _ schemas: PartSchemas) throws -> [[CompiledSchema]]?

    /// Reports how some keys were serialized and partitioned, so that the broker notices producers that disagree.
    func note(_ notes: KeyStatistics)
    /// Returns a warning if a key may have several rows; with `recounts`, such keys are counted again first.
    func warningOfKeys(recounts: Bool) -> String?
    /// Returns how the topic's keys are serialized, and whether all were examined; `sample` reads and reports a few.
    func keyForms(needsAudit: Bool, sample: () throws -> Void) throws -> (
        forms: KeyForms, isComplete: Bool
    )

    /// What outlasts a request; a reader can do without any entry of these.
    var columns: ColumnsCache { get }
    var plans: PlanPool { get }
    var scans: ScanCache { get }
    /// How much memory a comparison of keys may take before it uses temporary files.
    var comparisonBytes: Int { get }
    /// Returns a temporary file that counts toward the caller's share of the disk.
    func newSpool() -> Spool
}

extension TableSource {
    func describe(_ partition: Int32) throws -> DescribeTableResponse.Partitions {
        try describe(partition, withWrites: false)
    }
}

/// The request for which a ``TableReader`` works, with its limits.
package protocol TableCaller: AnyObject {
    var user: String { get }
    /// Whether the present thread may block.
    var mayWait: Bool { get }
    /// Whether nobody waits for the answer any more.
    var isAbandoned: Bool { get }
    /// Throws if the request is abandoned.
    func proceed() throws
    /// Throws unless the present thread may block; the request is then repeated on one that may.
    func requireThread() throws
    /// Reserves memory until the request ends; a negative number releases memory.
    func hold(_ byteCount: Int) throws
    /// Counts bytes of the lake against the caller's quota for fetches.
    func charge(read byteCount: Int)
}

/// The leaders of a topic's partitions; `TopicLeaders` documents the members.
package protocol TableLeaders: AnyObject {
    var id: Uuid { get }
    var partitions: Range<Int32> { get }
    var leaders: PartitionValues<Int32> { get }
    var versions: PartitionValues<LogVersion> { get }
    /// Throws unless the topic has this partition.
    func require(_ partition: Int32) throws
    func stableRanges(of chosen: [Int32]?) throws -> [Range<Offset>]
    func offsets(_ query: OffsetQuery, of partitions: [Int32], _ isolation: IsolationLevel)
        -> [Int32: Result<Offset, ClientError>]
}
