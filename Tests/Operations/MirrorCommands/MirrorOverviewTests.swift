import Bytes
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Testing

@testable import MirrorCommands

@Suite struct MirrorOverviewTests {
    private let board = MirrorOverview()

    init() { board.copy([topic(1)]) }

    @Test func `all partitions must come to their end`() {
        board.note([report(0, 7, of: 7)])
        #expect(!board.isCaughtUp)
        #expect(board.progress().waiting == 1)
        board.note([report(0, 7, of: 7), report(1, 7, of: 9)])
        #expect(!board.isCaughtUp)
        #expect(board.progress().recordsLeft == 2)
        board.note([report(0, 7, of: 7), report(1, 9, of: 9)])
        #expect(board.isCaughtUp)
        #expect(board.progress().byteCount == 50)
    }

    @Test func `a partition without a leader waits, and keeps its place for groups`() {
        board.note([report(0, 7, of: 7), report(1, 9, of: 9)])
        board.note([report(0, 7, of: 7), report(1, 9, of: -1)])
        #expect(!board.isCaughtUp)
        #expect(board[PartitionName("t", 1)]?.next == Offset(rawValue: 9))
    }

    @Test func `a copy that is made anew begins without places`() {
        board.note([report(0, 7, of: 7)])
        board.copy([topic(2)])
        board.note([report(0, 7, of: 7)])
        #expect(board[PartitionName("t", 0)] == nil)
    }

    @Test func `the progress says what is left`() {
        let progress = MirrorProgress(
            partitions: 3, byteCount: 3 << 20, recordsLeft: 600, newBytes: 5 << 20, fewerLeft: 50,
            milliseconds: 5000)
        #expect(
            progress.line
                == "3 partitions, 3 MiB copied, 1 MiB/s, 600 records behind, about 1m 00s left")
        #expect(
            progress.json.text
                == #"{"partitions":3,"copiedBytes":3145728,"bytesPerSecond":1048576,"recordsBehind":600,"secondsLeft":60,"partitionsWaiting":0,"topicsLeftOut":0,"checkpointAgeMs":null}"#
        )
    }

    private func topic(_ id: UInt64) -> MirrorOverview.Topic {
        var topic = MirrorOverview.Topic()
        topic.name = "t"
        topic.topicId = Uuid(high: 0, low: id)
        topic.partitionCount = 2
        return topic
    }

    private func report(_ index: Int32, _ copied: Int64, of end: Int64) -> MirrorOverview.Report {
        var entry = MirrorOverview.Report.Partitions()
        entry.topicId = topic(1).topicId
        entry.partitionIndex = index
        entry.copiedOffset = copied
        entry.sourceEndOffset = end
        var report = MirrorOverview.Report()
        report.partitions = [entry]
        report.byteCount = 10
        return report
    }
}
