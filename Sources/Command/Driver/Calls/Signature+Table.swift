// .ci/signatures writes this file from the declarations of the library.
extension Signature {
  static let table: String = """
    Action _:string crashing:path
    Action _:string crashing:path when:{2}
    Action _:string cutting:path
    Action _:string cutting:path when:{3}
    Action _:string drifting:path
    Action _:string drifting:path when:{2}
    Action _:string each:path finding:type? … when:{2} then:{3}
    Action _:string each:path … when:{2}? then:{2}
    Action _:string each:{1} each:path finding:type … when:{3} then:{4}
    Action _:string each:{1} each:path … when:{3}? then:{3}
    Action _:string each:{1} each:{2} each:{3} finding:type … when:{4} then:{5}
    Action _:string each:{1} each:{2} each:{3} … effect:{4}
    Action _:string each:{1} each:{2} each:{3} … when:{4} then:{4}
    Action _:string each:{1} each:{2} finding:type … when:{3} then:{4}
    Action _:string each:{1} each:{2} … effect:{3}
    Action _:string each:{1} each:{2} … when:{3} then:{3}
    Action _:string each:{1} finding:type? … when:{2} then:{3}
    Action _:string each:{1} … when:{2}? then:{2}
    Action _:string finding:type? … when:{1} then:{2}
    Action _:string for:type _:type _:type _:type _:type _:type _:type _:type finding:type? … when:{9} then:{10}
    Action _:string for:type _:type _:type _:type _:type _:type _:type _:type … when:{9}? then:{9}
    Action _:string for:type _:type _:type _:type _:type _:type _:type finding:type? … when:{8} then:{9}
    Action _:string for:type _:type _:type _:type _:type _:type _:type … when:{8}? then:{8}
    Action _:string for:type _:type _:type _:type _:type _:type finding:type? … when:{7} then:{8}
    Action _:string for:type _:type _:type _:type _:type _:type … when:{7}? then:{7}
    Action _:string for:type _:type _:type _:type _:type finding:type? … when:{6} then:{7}
    Action _:string for:type _:type _:type _:type _:type … when:{6}? then:{6}
    Action _:string for:type _:type _:type _:type finding:type? … when:{5} then:{6}
    Action _:string for:type _:type _:type _:type … when:{5}? then:{5}
    Action _:string for:type _:type _:type each:path finding:type … when:{5} then:{6}
    Action _:string for:type _:type _:type each:path … when:{5}? then:{5}
    Action _:string for:type _:type _:type each:{4} finding:type … when:{5} then:{6}
    Action _:string for:type _:type _:type each:{4} … effect:{5}
    Action _:string for:type _:type _:type each:{4} … when:{5} then:{5}
    Action _:string for:type _:type _:type finding:type? … when:{4} then:{5}
    Action _:string for:type _:type _:type … when:{4}? then:{4}
    Action _:string for:type _:type each:path finding:type … when:{4} then:{5}
    Action _:string for:type _:type each:path … when:{4}? then:{4}
    Action _:string for:type _:type each:{3} finding:type … when:{4} then:{5}
    Action _:string for:type _:type each:{3} … effect:{4}
    Action _:string for:type _:type each:{3} … when:{4} then:{4}
    Action _:string for:type _:type finding:type? … when:{3} then:{4}
    Action _:string for:type _:type … when:{3}? then:{3}
    Action _:string for:type _:values each:path finding:type … when:{4} then:{5}
    Action _:string for:type _:values each:path … when:{4}? then:{4}
    Action _:string for:type _:values each:{3} finding:type … when:{4} then:{5}
    Action _:string for:type _:values each:{3} … effect:{4}
    Action _:string for:type _:values each:{3} … when:{4} then:{4}
    Action _:string for:type _:values finding:type? … when:{3} then:{4}
    Action _:string for:type _:values … when:{3}? then:{3}
    Action _:string for:type each:path each:{3} finding:type … when:{4} then:{5}
    Action _:string for:type each:path each:{3} … effect:{4}
    Action _:string for:type each:path each:{3} … when:{4} then:{4}
    Action _:string for:type each:path finding:type? … when:{3} then:{4}
    Action _:string for:type each:path … when:{3}? then:{3}
    Action _:string for:type each:{2} each:{3} finding:type … when:{4} then:{5}
    Action _:string for:type each:{2} each:{3} … effect:{4}
    Action _:string for:type each:{2} each:{3} … when:{4} then:{4}
    Action _:string for:type each:{2} finding:type? … when:{3} then:{4}
    Action _:string for:type each:{2} … when:{3}? then:{3}
    Action _:string for:type finding:type? … when:{2} then:{3}
    Action _:string for:type … when:{2}? then:{2}
    Action _:string for:values _:type each:path finding:type … when:{4} then:{5}
    Action _:string for:values _:type each:path … when:{4}? then:{4}
    Action _:string for:values _:type each:{3} finding:type … when:{4} then:{5}
    Action _:string for:values _:type each:{3} … effect:{4}
    Action _:string for:values _:type each:{3} … when:{4} then:{4}
    Action _:string for:values _:type finding:type? … when:{3} then:{4}
    Action _:string for:values _:type … when:{3}? then:{3}
    Action _:string for:values _:values _:values _:values … when:{5}? then:{5}
    Action _:string for:values _:values _:values each:path finding:type … when:{5} then:{6}
    Action _:string for:values _:values _:values each:path … when:{5}? then:{5}
    Action _:string for:values _:values _:values each:{4} each:{5} finding:type … when:{6} then:{7}
    Action _:string for:values _:values _:values each:{4} each:{5} … effect:{6}
    Action _:string for:values _:values _:values each:{4} each:{5} … when:{6} then:{6}
    Action _:string for:values _:values _:values each:{4} finding:type … when:{5} then:{6}
    Action _:string for:values _:values _:values each:{4} … effect:{5}
    Action _:string for:values _:values _:values each:{4} … when:{5} then:{5}
    Action _:string for:values _:values _:values finding:type? … when:{4} then:{5}
    Action _:string for:values _:values _:values … when:{4}? then:{4}
    Action _:string for:values _:values each:path finding:type … when:{4} then:{5}
    Action _:string for:values _:values each:path … when:{4}? then:{4}
    Action _:string for:values _:values each:{3} each:{4} finding:type … when:{5} then:{6}
    Action _:string for:values _:values each:{3} each:{4} … effect:{5}
    Action _:string for:values _:values each:{3} each:{4} … when:{5} then:{5}
    Action _:string for:values _:values each:{3} finding:type … when:{4} then:{5}
    Action _:string for:values _:values each:{3} … effect:{4}
    Action _:string for:values _:values each:{3} … when:{4} then:{4}
    Action _:string for:values _:values finding:type? … when:{3} then:{4}
    Action _:string for:values _:values … when:{3}? then:{3}
    Action _:string for:values each:path each:{3} finding:type … when:{4} then:{5}
    Action _:string for:values each:path each:{3} … effect:{4}
    Action _:string for:values each:path each:{3} … when:{4} then:{4}
    Action _:string for:values each:path finding:type? … when:{3} then:{4}
    Action _:string for:values each:path … when:{3}? then:{3}
    Action _:string for:values each:{2} each:{3} finding:type … when:{4} then:{5}
    Action _:string for:values each:{2} each:{3} … effect:{4}
    Action _:string for:values each:{2} each:{3} … when:{4} then:{4}
    Action _:string for:values each:{2} finding:type? … when:{3} then:{4}
    Action _:string for:values each:{2} … when:{3}? then:{3}
    Action _:string for:values finding:type? … when:{2} then:{3}
    Action _:string for:values … when:{2}? then:{2}
    Action _:string healing:path fairness:member?
    Action _:string healing:path fairness:member? when:{1}
    Action _:string hearing:path into:path
    Action _:string hearing:path into:path when:{2}
    Action _:string losing:path
    Action _:string losing:path above:plain
    Action _:string losing:path above:plain when:{2}
    Action _:string losing:path when:{2}
    Action _:string losingWrites:path
    Action _:string losingWrites:path when:{2}
    Action _:string receiving:path finding:type … when:{2} then:{3}
    Action _:string receiving:path … when:{2} then:{3}
    Action _:string receiving:path … when:{2}? then:{2}
    Action _:string replaying:path into:path
    Action _:string replaying:path into:path when:{2}
    Action _:string settingBack:path
    Action _:string settingBack:path when:{2}
    Action _:string splitting:path
    Action _:string splitting:path when:{2}
    Action _:string tearing:path
    Action _:string tearing:path when:{2}
    Action _:string ticking:path drift:plain fairness:member?
    Action _:string ticking:path drift:plain fairness:member? when:{2}
    Action _:string … when:{1}? then:{1}
    AlmostSurely _:string goal:{1}
    Always _:string holds:{1}
    AlwaysEventually _:string holds:{1}
    AlwaysPossible _:string holds:{1}
    Answer _:string _:path fault:member? when:{3}? then:{3}
    Answer _:string _:path fault:member? when:{4}? then:{4}
    Assert _:string holds:{2}
    Assume _:string holds:{0}
    Await _:string until:{2}
    BoundedStaleness _:{1} versions:plain named:string?
    Branch body:{0}
    Break
    CacheConsistent _:{1} named:string?
    Call _:string to:path accepting:member? request:{2} reply:{3}? timeout:{2}
    Call _:string to:path at:any? attempts:plain? accepting:member? reconnects:plain? into:path? request:{2}? reply:{3}? timeout:{2}?
    Call _:string to:path at:{2} attempts:plain? accepting:member? reconnects:plain? into:path? request:{2}? reply:{3}? timeout:{2}?
    Call _:string to:path attempts:plain? accepting:member? request:{2} reply:{3}? timeout:{2}?
    CallAll _:string to:path among:{2} until:any? deduplicates:plain? attempts:plain? accepting:member? reconnects:plain? into:path? request:{2}? reply:{4}? timeout:{2}?
    CallAll _:string to:path until:any? deduplicates:plain? attempts:plain? accepting:member? reconnects:plain? into:path? request:{2}? reply:{4}? timeout:{2}?
    Causal _:{1} named:string?
    CausalConvergence _:{1} named:string?
    CausalMemory _:{1} named:string?
    Check _:string holds:{1}
    Continue
    Distribution _:string upTo:plain counting:string? until:{1}
    Either _:{0} or:{0}
    Either _:{0} or:{0} or:{0}
    Either branches:{0}
    Eventually _:string holds:{1}
    EventuallyAlways _:string holds:{1}
    EventuallyConsistent _:{1} named:string?
    Expected _:string at:plain value:{1}
    Expected _:string of:any until:{1}
    Expected _:string of:any until:{1} given:{1}
    Expected _:string of:any within:plain?
    Expected _:string value:{1} when:{1}
    Expected _:string value:{1} when:{1} given:{1}
    ForEach _:string _:path as:path order:member? do:{0}
    ForEach _:string _:{2} as:path order:member? do:{0}
    Goto _:string
    Guarantees _:{1} _:any named:string?
    Handle _:string _:path fault:member? when:{3}? then:{3}
    Handle _:string _:path into:path? concurrency:plain? fault:member? when:{3}? do:{0}
    If _:string _:{2} then:{0} else:{0}?
    If _:{1} then:{0} else:{0}?
    Inductive _:string holds:{1}
    KeepsInitialLocals
    LeadsTo _:string for:type when:{2} then:{2}
    LeadsTo _:string when:{1} then:{1}
    Lemmas _:{0}
    Line _:string each:path fault:member? when:{3}? then:{3}
    Line _:string each:{2} fault:member? when:{3}? then:{3}
    Line _:string fault:member? when:{2}? then:{2}
    Line _:string for:type fault:member? when:{3}? then:{3}
    Line _:string for:values fault:member? when:{3}? then:{3}
    Linearizable _:{1} named:string?
    LongRun _:string holds:{1}
    LongRun _:string of:any per:any?
    Loop do:{0}
    MayCrashWhenDone
    Model _:string _:any
    Model _:string small:any
    MonotonicReads _:{1} named:string?
    MonotonicWrites _:{1} named:string?
    On _:string _:path _:any … when:{1}? then:{1}
    On _:string _:path _:any … when:{2}? then:{2}
    On _:string _:path _:{1} … when:{2}? then:{2}
    On _:string _:path _:{1} … when:{3}? then:{3}
    On _:string _:path _:{2} … when:{3}? then:{3}
    On _:string _:path _:{2} … when:{4}? then:{4}
    On _:string _:path _:{3} … when:{4}? then:{4}
    On _:string _:path _:{3} … when:{5}? then:{5}
    On _:string _:path _:{4} … when:{5}? then:{5}
    On _:string _:path _:{4} … when:{6}? then:{6}
    On _:string _:path _:{5} … when:{6}? then:{6}
    On _:string _:path _:{5} … when:{7}? then:{7}
    On _:string _:path _:{6} … when:{7}? then:{7}
    On _:string _:path _:{6} … when:{8}? then:{8}
    On _:string _:path _:{7} … when:{8}? then:{8}
    On _:string _:path _:{7} … when:{9}? then:{9}
    On _:string _:path _:{8} … when:{10}? then:{10}
    On _:string _:path _:{8} … when:{9}? then:{9}
    OnCrash _:{2}
    PRAM _:{1} named:string?
    Probability _:string of:{1} given:{1}
    Probability _:string within:plain? counting:string? of:{1}
    Procedure _:string body:{0}
    ProcessorConsistent _:{1} named:string?
    Quantile _:string _:plain counting:string? until:{1}
    ReadYourWrites _:{1} named:string?
    Receive _:string from:path when:{3}? then:{3}
    Refines _:string _:any by:{1}
    Regular _:{1} named:string?
    Reply to:path with:{2}
    Return
    Returns _:string for:type _:type _:type result:{5}
    Returns _:string for:type _:type result:{4}
    Returns _:string for:type result:{3}
    Returns _:string result:{2}
    Role _:path crashes:member? durable:plain? fairness:member? daemon:plain? program:{0}
    Routine _:string daemon:plain? body:{0}
    Safe _:{1} named:string?
    Scenario _:string _:any steps:{0}
    SequentiallyConsistent _:{1} named:string?
    Serve _:string _:path fairness:member? expiry:member?
    Serve _:string _:path … when:{3}? then:{3}
    Show _:string text:{1}
    Show _:string value:{1}
    Sometimes _:string holds:{1}
    Step _:string holds:{2}
    Temporal _:string _:any
    Ticks _:path _:path _:path drift:plain fairness:member?
    Ticks _:path _:path drift:plain fairness:member?
    Until _:string holds:{1} until:{1}
    View _:string represent:{1}
    Watch _:string _:path into:path changed:{3}? listed:{3}?
    While _:string _:{2} do:{0}
    While _:{1} do:{0}
    WritesFollowReads _:{1} named:string?
    """
}
