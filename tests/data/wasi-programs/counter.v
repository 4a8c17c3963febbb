module counter (input clock, output light);
  reg [7:0] count = 0;
  always @(posedge clock) count <= count + 1;
  assign light = count[7];
endmodule
