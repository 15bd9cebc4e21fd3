// swift-format-ignore-file
// Written by MessageCompiler from Schema/10060_DescribeNode.txt.
package import Bytes

/// The response of DescribeNode.
package struct DescribeNodeResponse: ResponseMessage {
    package static var apiKey: Int16 { 10060 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var nodeId: Int32 = 0
    package var kinds: [Kinds] = []
    package var version: String = ""
    package var nodesInMaintenance: [Int32] = []
    package var leavingNodes: [Int32] = []
    package var decommissionedNodes: [Int32] = []
    package var pinnedTopics: [Uuid] = []
    package var maxDiskPercent: Int8 = 0
    package var strayFolders: [String] = []
    package var strayCount: Int32 = 0
    package var suggestions: [Suggestions] = []
    package var lostVoters: [Int32] = []
    package var disklessTopics: [Uuid] = []

    package init() {}

    package init(errorCode: Int16 = 0, nodeId: Int32 = 0, kinds: [Kinds] = [], version: String = "", nodesInMaintenance: [Int32] = [], leavingNodes: [Int32] = [], decommissionedNodes: [Int32] = [], pinnedTopics: [Uuid] = [], maxDiskPercent: Int8 = 0, strayFolders: [String] = [], strayCount: Int32 = 0, suggestions: [Suggestions] = [], lostVoters: [Int32] = [], disklessTopics: [Uuid] = []) {
        self.errorCode = errorCode
        self.nodeId = nodeId
        self.kinds = kinds
        self.version = version
        self.nodesInMaintenance = nodesInMaintenance
        self.leavingNodes = leavingNodes
        self.decommissionedNodes = decommissionedNodes
        self.pinnedTopics = pinnedTopics
        self.maxDiskPercent = maxDiskPercent
        self.strayFolders = strayFolders
        self.strayCount = strayCount
        self.suggestions = suggestions
        self.lostVoters = lostVoters
        self.disklessTopics = disklessTopics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        nodeId = reader.int32()
        kinds = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: self.version = reader.string(true)
            case 1: nodesInMaintenance = reader.int32s(true)
            case 2: leavingNodes = reader.int32s(true)
            case 3: decommissionedNodes = reader.int32s(true)
            case 4: pinnedTopics = reader.uuids(true)
            case 5: maxDiskPercent = reader.int8()
            case 6: strayFolders = reader.strings(true)
            case 7: strayCount = reader.int32()
            case 8: suggestions = reader.structs(true, version)
            case 9: lostVoters = reader.int32s(true)
            case 10: disklessTopics = reader.uuids(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.int32(nodeId)
        writer.structs(kinds, true, version)
        var tags = writer.tags()
        if !self.version.isEmpty {
            writer.begin(0, &tags)
            writer.string(self.version, true)
            writer.end(&tags)
        }
        if !nodesInMaintenance.isEmpty {
            writer.begin(1, &tags)
            writer.int32s(nodesInMaintenance, true)
            writer.end(&tags)
        }
        if !leavingNodes.isEmpty {
            writer.begin(2, &tags)
            writer.int32s(leavingNodes, true)
            writer.end(&tags)
        }
        if !decommissionedNodes.isEmpty {
            writer.begin(3, &tags)
            writer.int32s(decommissionedNodes, true)
            writer.end(&tags)
        }
        if !pinnedTopics.isEmpty {
            writer.begin(4, &tags)
            writer.uuids(pinnedTopics, true)
            writer.end(&tags)
        }
        if maxDiskPercent != 0 {
            writer.begin(5, &tags)
            writer.int8(maxDiskPercent)
            writer.end(&tags)
        }
        if !strayFolders.isEmpty {
            writer.begin(6, &tags)
            writer.strings(strayFolders, true)
            writer.end(&tags)
        }
        if strayCount != 0 {
            writer.begin(7, &tags)
            writer.int32(strayCount)
            writer.end(&tags)
        }
        if !suggestions.isEmpty {
            writer.begin(8, &tags)
            writer.structs(suggestions, true, version)
            writer.end(&tags)
        }
        if !lostVoters.isEmpty {
            writer.begin(9, &tags)
            writer.int32s(lostVoters, true)
            writer.end(&tags)
        }
        if !disklessTopics.isEmpty {
            writer.begin(10, &tags)
            writer.uuids(disklessTopics, true)
            writer.end(&tags)
        }
    }

    /// What one of `kinds` holds.
    package struct Kinds: Fields {
        package var name: String = ""
        package var count: Int32 = 0
        package var alerts: [Alerts] = []

        package init() {}

        package init(name: String = "", count: Int32 = 0, alerts: [Alerts] = []) {
            self.name = name
            self.count = count
            self.alerts = alerts
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            count = reader.int32()
            alerts = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.int32(count)
            writer.structs(alerts, true, version)
            writer.noTags(true)
        }

        /// What one of `alerts` holds.
        package struct Alerts: Fields {
            package var subject: String = ""
            package var problem: String = ""
            package var advice: String = ""
            package var stopsWrites: Bool = false

            package init() {}

            package init(subject: String = "", problem: String = "", advice: String = "", stopsWrites: Bool = false) {
                self.subject = subject
                self.problem = problem
                self.advice = advice
                self.stopsWrites = stopsWrites
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                subject = reader.string(true)
                problem = reader.string(true)
                advice = reader.string(true)
                stopsWrites = reader.bool()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(subject, true)
                writer.string(problem, true)
                writer.string(advice, true)
                writer.bool(stopsWrites)
                writer.noTags(true)
            }
        }
    }

    /// What one of `suggestions` holds.
    package struct Suggestions: Fields {
        package var kind: String = ""
        package var problem: String = ""
        package var advice: String = ""

        package init() {}

        package init(kind: String = "", problem: String = "", advice: String = "") {
            self.kind = kind
            self.problem = problem
            self.advice = advice
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            kind = reader.string(true)
            problem = reader.string(true)
            advice = reader.string(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(kind, true)
            writer.string(problem, true)
            writer.string(advice, true)
            writer.noTags(true)
        }
    }
}
